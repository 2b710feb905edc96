@NullMarked
package io.coordkit.spring.internal.locked;

import org.jspecify.annotations.NullMarked;
