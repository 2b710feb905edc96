/** Tests of open-in-view, with an entity that no application of the other tests may find. */
@NullMarked
package io.coordkit.view;

import org.jspecify.annotations.NullMarked;
