/** Certificates from files that may be renewed while the process runs. Other code must not use these classes. */
@NullMarked
package io.coordkit.internal.tls;

import org.jspecify.annotations.NullMarked;
