@NullMarked
package io.coordkit.samples.manual;

import org.jspecify.annotations.NullMarked;
