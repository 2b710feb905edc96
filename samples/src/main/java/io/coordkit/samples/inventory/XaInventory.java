package io.coordkit.samples.inventory;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.samples.proto.ReserveRequest;
import io.coordkit.samples.service.Database;
import io.coordkit.samples.service.JournaledIds;
import io.coordkit.samples.service.Lifetime;
import io.coordkit.samples.service.Participants;
import io.coordkit.samples.service.TxKind;
import io.coordkit.txn.grpc.Access;
import io.coordkit.txn.grpc.GrpcInquiries;
import io.coordkit.txn.grpc.GrpcParticipants;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.XaParticipant;
import io.coordkit.txn.twophase.XaStep;
import io.grpc.BindableService;
import io.grpc.Channel;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Sells products in two-phase or three-phase commits. This needs no reservation, because the database itself can roll the
 * sale back until the decision.
 *
 * @param shared has the tables, the locks and the fence, which are the same as with TCC
 */
record XaInventory(TccInventory shared, Database own, TxKind kind) {
    /** How often prepared branches ask for their outcome. */
    private static final Duration ASK_EVERY = Duration.ofMillis(500);
    /** The time after which a scan has found a prepared branch, also if the scan is slow or one scan fails. */
    private static final Duration SCANNED = ASK_EVERY.multipliedBy(6);

    /** As {@link TccInventory#open}. The lifetime closes all that is opened. */
    OpenInventory open(Lifetime lifetime, CoordkitConfig settings, Duration lockWait, Channel orders, Access access) {
        Coordkit kit = lifetime.owns(Coordkit.on(shared.database())
                .settings(settings)
                .set("coordkit.locks.require", "FENCED")
                .set("coordkit.ids.reservation.type", "segment")
                .open());
        JournaledIds ids = JournaledIds.in(shared.database(), () -> kit.ids(Reservations.ID_TAG));
        XaStep.Work<ReserveRequest> sell = (step, order) -> {
            long[] rowIds = ids.next(order.getLinesCount()); // may wait, so before any row is locked
            shared.checkTokens(step.handle(), order, step::hold);
            shared.reservations().sell(step.handle(), step.call(), order, rowIds);
        };
        XaParticipant.Builder<ReserveRequest> builder = XaParticipant.on(
                        XaDatabase.of("inventory", own.forTwoPhase()), Participants.INVENTORY, sell)
                .locking(kit.locks(), lockWait, TccInventory::locks)
                .asks("orders", GrpcInquiries.endpoint(orders, access))
                .askEvery(ASK_EVERY);
        kind.allowedAlone().ifPresent(builder::endsAlone);
        XaParticipant<ReserveRequest> participant = builder.open();
        InDoubtCount counted = lifetime.owns(
                new InDoubtCount(participant, () -> participant.inDoubt().size(), SCANNED, System::nanoTime));
        BindableService service = GrpcParticipants.service(Map.of(Participants.INVENTORY.name(), counted), access);
        return new OpenInventory(kit, List.of(service), counted);
    }
}
