@NullMarked
package io.coordkit.spring;

import org.jspecify.annotations.NullMarked;
