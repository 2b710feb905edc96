@NullMarked
package io.coordkit.participants;

import org.jspecify.annotations.NullMarked;
