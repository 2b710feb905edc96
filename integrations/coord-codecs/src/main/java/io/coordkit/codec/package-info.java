/** Requests, results and messages as JSON or protobuf. */
@NullMarked
package io.coordkit.codec;

import org.jspecify.annotations.NullMarked;
