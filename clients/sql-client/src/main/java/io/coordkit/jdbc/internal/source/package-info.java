/** The data sources that Coordkit opens itself, from a JDBC URL. */
@NullMarked
package io.coordkit.jdbc.internal.source;

import org.jspecify.annotations.NullMarked;
