/** JSON and protobuf codecs for requests, results and messages. */
@NullMarked
package io.coordkit.codec;

import org.jspecify.annotations.NullMarked;
