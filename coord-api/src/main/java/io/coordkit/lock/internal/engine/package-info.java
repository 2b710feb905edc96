/** Runs the locks of one client on any backend: waiting, hand-overs, renewals and releases. Not public API. */
@NullMarked
package io.coordkit.lock.internal.engine;

import org.jspecify.annotations.NullMarked;
