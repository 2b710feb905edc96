/** Opens the beans with {@link io.coordkit.spring.Participant} as participants of TCC. Not public API. */
@NullMarked
package io.coordkit.spring.internal.participant;

import org.jspecify.annotations.NullMarked;
