package io.coordkit.ctl.doctor;

import io.coordkit.config.Settings;
import io.coordkit.config.internal.KeyPrefix;
import io.coordkit.config.internal.LockSetting;
import io.coordkit.config.internal.SegmentSetting;
import io.coordkit.config.internal.TwoPhaseSetting;
import io.coordkit.ctl.schema.SchemaPart;
import io.coordkit.id.sql.SqlRangeTable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * One store, as one component of the application uses it.
 *
 * @param part the name after {@code coordkit.}, such as {@code ids.order}
 * @param uri may contain a password
 * @param isPooled whether the application reaches the database through its own pool
 */
record ConfiguredStore(String part, Use use, String uri, Settings settings, boolean isPooled) {
    /** What a store is used for. */
    enum Use {
        LOCKS,
        RANGES,
        WORKERS,
        LOG,
        XA,
        PARTICIPANTS,
        SAGAS,
        OUTBOX
    }

    /** The prefix before the keys of the store's settings, such as {@code user}. */
    String keyStart() {
        return use == Use.WORKERS ? "worker-" : "";
    }

    KeyPrefix prefix() {
        return KeyPrefix.of(settings, keyStart());
    }

    Optional<String> schema() {
        return settings.text(keyStart() + "schema");
    }

    /** The tables that the start needs in a SQL database. Participants need those of their kind. */
    List<String> tables() {
        return switch (use) {
            case LOCKS -> SchemaPart.LOCKS.neededTables();
            case WORKERS -> List.of("coordkit_worker_lease");
            case RANGES -> List.of(rangeTable());
            case LOG -> SchemaPart.LOG.neededTables();
            case XA ->
                TwoPhaseSetting.ONE_PHASE.get(settings)
                        ? List.of("coordkit_xa_resource", "coordkit_xa_outcome")
                        : List.of("coordkit_xa_resource");
            case PARTICIPANTS -> List.of(TableChecks.TCC_GUARD, TableChecks.SAGA_GUARD);
            case SAGAS -> List.of("coordkit_saga", "coordkit_saga_process");
            case OUTBOX -> SchemaPart.OUTBOX.neededTables();
        };
    }

    private String rangeTable() {
        return switch (SegmentSetting.TABLE_KIND.choice(settings, SqlRangeTable.class)) {
            case ID_GENERATOR -> "id_generator";
            case LEAF_ALLOC -> "leaf_alloc";
            case AUTO_INCREMENT -> "id_ticket_tag";
        };
    }

    Duration ttl() {
        return LockSetting.TTL.get(settings);
    }

    @Override
    public String toString() {
        return part;
    }
}
