package io.coordkit.txn.tcc;

import io.coordkit.config.Settings;
import io.coordkit.config.internal.ParticipantSetting;
import io.coordkit.config.internal.StoreSetting;
import io.coordkit.internal.assembly.LockedSteps;
import io.coordkit.internal.assembly.PartProvider;
import io.coordkit.observe.CoordObserver;
import io.coordkit.txn.ParticipantSteps;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.internal.ParticipantProvider;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.TccProvider;
import java.util.Deque;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.function.Supplier;
import javax.sql.DataSource;

/**
 * Creates a coordinator of Try-Confirm-Cancel (TCC) transactions and its transaction log from the application's
 * settings.
 */
public final class SettingsTccProvider implements TccProvider, ParticipantProvider, PartProvider<Tcc> {
    /** Called by {@link ServiceLoader}. */
    public SettingsTccProvider() {}

    @Override
    public Tcc open(Settings settings, CoordObserver observer) {
        return PartProvider.open(this, settings, observer);
    }

    /** Internal: applications should not call this method. */
    @Override
    public Supplier<Tcc> prepare(Settings settings, CoordObserver observer, Deque<Runnable> opened) {
        TccCoordinator.Builder builder = TccCoordinator.builder();
        builder.configure("coordkit.tcc", settings, observer, opened);
        return builder::open;
    }

    /** Internal: applications should not call this method. */
    @Override
    public boolean takes(ParticipantSteps<?, ?> steps) {
        return steps instanceof TccSteps || steps instanceof GuaranteedSteps || steps instanceof LockedSteps;
    }

    /** Internal: applications should not call this method. */
    @Override
    public <Q, R> GuardedParticipant openParticipant(
            DataSource database,
            ParticipantType<Q, R> type,
            ParticipantSteps<Q, R> steps,
            Settings settings,
            Map<String, InquiryEndpoint> logs) {
        GuardedParticipantBuilder<Q> builder = builder(database, type, steps);
        ParticipantSetting.THREADS.find(settings).ifPresent(builder::threads);
        ParticipantSetting.RESERVATION_TTL.find(settings).ifPresent(builder::reservationTtl);
        ParticipantSetting.RETENTION.find(settings).ifPresent(builder::retention);
        StoreSetting.SCHEMA.find(settings).ifPresent(builder::schema);
        logs.forEach(builder::asks);
        return (logs.isEmpty() ? builder.asksNobody() : builder).open(settings.context());
    }

    private static <Q, R> GuardedParticipantBuilder<Q> builder(
            DataSource database, ParticipantType<Q, R> type, ParticipantSteps<Q, R> steps) {
        if (steps instanceof LockedSteps<Q, R> locked) {
            return builder(database, type, locked.steps()).locking(locked.client(), locked.maxWait(), locked.names());
        }
        return steps instanceof GuaranteedSteps<Q, R> outside
                ? GuardedParticipant.outside(database, type, outside.steps(), outside.guarantee())
                : GuardedParticipant.on(database, type, (TccSteps<Q, R>) steps);
    }
}
