package io.coordkit.txn.tcc;

import io.coordkit.config.Settings;
import io.coordkit.config.internal.ParticipantSetting;
import io.coordkit.config.internal.StoreSetting;
import io.coordkit.internal.assembly.LockedSteps;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.assembly.ParticipantProvider;
import io.coordkit.internal.assembly.TccProvider;
import io.coordkit.observe.CoordObserver;
import io.coordkit.txn.ParticipantSteps;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.spi.InquiryEndpoint;
import java.util.Deque;
import java.util.Map;
import java.util.function.Supplier;
import javax.sql.DataSource;

/**
 * Creates a coordinator of Try-Confirm-Cancel (TCC) transactions and its transaction log from the application's
 * settings.
 */
class SettingsTccProvider implements TccProvider, ParticipantProvider {
    /** The public class that {@link java.util.ServiceLoader} needs. Other packages cannot name it. */
    public static final class Service extends SettingsTccProvider {}

    @Override
    public Supplier<Tcc> prepare(
            Settings settings, PartContext context, CoordObserver observer, Deque<Runnable> opened) {
        TccCoordinator.Builder builder = TccCoordinator.builder();
        builder.configure("coordkit.tcc", settings, context, observer, opened);
        return builder::open;
    }

    @Override
    public boolean takes(ParticipantSteps<?, ?> steps) {
        return steps instanceof TccSteps || steps instanceof GuaranteedSteps || steps instanceof LockedSteps;
    }

    @Override
    public <Q, R> GuardedParticipant openParticipant(
            DataSource database,
            ParticipantType<Q, R> type,
            ParticipantSteps<Q, R> steps,
            Settings settings,
            PartContext context,
            Map<String, InquiryEndpoint> logs) {
        GuardedParticipantBuilder<Q> builder = builder(database, type, steps);
        ParticipantSetting.THREADS.find(settings).ifPresent(builder::threads);
        ParticipantSetting.RESERVATION_TTL.find(settings).ifPresent(builder::reservationTtl);
        ParticipantSetting.RETENTION.find(settings).ifPresent(builder::retention);
        StoreSetting.SCHEMA.find(settings).ifPresent(builder::schema);
        logs.forEach(builder::asks);
        return (logs.isEmpty() ? builder.asksNobody() : builder).open(context);
    }

    private static <Q, R> GuardedParticipantBuilder<Q> builder(
            DataSource database, ParticipantType<Q, R> type, ParticipantSteps<Q, R> steps) {
        if (steps instanceof LockedSteps<Q, R> locked) {
            GuardedParticipantBuilder<Q> builder = builder(database, type, locked.steps());
            return locked.onlyTries()
                    ? builder.lockingTries(locked.client(), locked.maxWait(), locked.names())
                    : builder.locking(locked.client(), locked.maxWait(), locked.names());
        }
        return steps instanceof GuaranteedSteps<Q, R> outside
                ? GuardedParticipant.outside(database, type, outside.steps(), outside.guarantee())
                : GuardedParticipant.on(database, type, (TccSteps<Q, R>) steps);
    }
}
