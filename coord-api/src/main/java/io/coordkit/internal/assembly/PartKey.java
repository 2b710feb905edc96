package io.coordkit.internal.assembly;

import io.coordkit.id.IdGenerator;
import io.coordkit.lock.LockClient;
import io.coordkit.outbox.Outbox;
import io.coordkit.saga.Sagas;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TwoPhase;

/**
 * Names one component of a service.
 *
 * @param kind the word after {@code coordkit.} in the keys of its settings
 * @param tag empty, except for IDs
 */
public record PartKey<T extends AutoCloseable>(String kind, String tag, Class<T> type, PartLifecycle<T> lifecycle) {
    public static final PartKey<LockClient> LOCKS = new PartKey<>("locks", "", LockClient.class, PartLifecycle.none());
    public static final PartKey<Outbox> OUTBOX =
            new PartKey<>("outbox", "", Outbox.class, PartLifecycle.OfOutbox.INSTANCE);
    public static final PartKey<Sagas> SAGAS = new PartKey<>("sagas", "", Sagas.class, PartLifecycle.OfSagas.INSTANCE);
    public static final PartKey<TwoPhase> TWO_PHASE =
            new PartKey<>("two-phase", "", TwoPhase.class, PartLifecycle.none());
    public static final PartKey<Tcc> TCC = new PartKey<>("tcc", "", Tcc.class, PartLifecycle.none());

    public static PartKey<IdGenerator> ids(String tag) {
        return new PartKey<>("ids", tag, IdGenerator.class, PartLifecycle.OfIds.INSTANCE);
    }

    /** Such as {@code locks} or {@code ids.order}. */
    public String name() {
        return tag.isEmpty() ? kind : kind + "." + tag;
    }
}
