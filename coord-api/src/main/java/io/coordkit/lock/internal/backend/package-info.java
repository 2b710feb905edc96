/** What several lock backends share. Not part of the API. */
@NullMarked
package io.coordkit.lock.internal.backend;

import org.jspecify.annotations.NullMarked;
