/** Tests of sagas and messages, with an entity that no application of the other tests may find. */
@NullMarked
package io.coordkit.sagas;

import org.jspecify.annotations.NullMarked;
