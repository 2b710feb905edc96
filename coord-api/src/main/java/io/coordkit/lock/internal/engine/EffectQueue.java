package io.coordkit.lock.internal.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The actions that a {@link LockState} has requested and that are not yet carried out, for example calls to the store.
 * The {@link LockDriver} synchronizes all access.
 */
final class EffectQueue {
    private @Nullable List<Consumer<LockEffects>> effects;

    void add(Consumer<LockEffects> effect) {
        if (effects == null) {
            effects = new ArrayList<>(4);
        }
        effects.add(effect);
    }

    /** Removes all actions from the queue, and returns them. */
    List<Consumer<LockEffects>> takeAll() {
        List<Consumer<LockEffects>> taken = effects;
        effects = null;
        return taken == null ? List.of() : taken;
    }
}
