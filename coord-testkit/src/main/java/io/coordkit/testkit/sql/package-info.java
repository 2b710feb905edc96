@NullMarked
package io.coordkit.testkit.sql;

import org.jspecify.annotations.NullMarked;
