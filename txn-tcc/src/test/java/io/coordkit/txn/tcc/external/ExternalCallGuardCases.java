package io.coordkit.txn.tcc.external;

import io.coordkit.testkit.txn.ParticipantContract;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Payload;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.OutsideCall;
import io.coordkit.txn.tcc.OutsideSteps;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import javax.sql.DataSource;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.jdbi.v3.core.transaction.TransactionIsolationLevel;
import org.jspecify.annotations.Nullable;

/** The rules of all participants, for one that calls an external service. */
abstract class ExternalCallGuardCases extends ParticipantContract {
    private final Service service = new Service();
    private final boolean remembersCancels;

    ExternalCallGuardCases(boolean remembersCancels) {
        this.remembersCancels = remembersCancels;
    }

    abstract DataSource database();

    @Override
    protected BranchEndpoint openParticipant(InquiryEndpoint inquiries) {
        return GuardedParticipant.outside(
                        database(),
                        ParticipantType.of("participant-" + UUID.randomUUID(), Codec.text(), Codec.bytes()),
                        service,
                        PaymentSteps.guarantee(remembersCancels, Duration.ofDays(1)))
                .reservationTtl(Duration.ofSeconds(1))
                .asks("home", inquiries)
                .open();
    }

    @Override
    protected boolean stepsRunInTransaction() {
        return false;
    }

    @Override
    protected Runnable lock(String gid, String branch) {
        Handle other = Jdbi.open(database());
        other.setTransactionIsolationLevel(TransactionIsolationLevel.READ_COMMITTED);
        other.begin();
        other.select("SELECT seen FROM coordkit_tcc_outside WHERE gid = ? AND branch = ? FOR UPDATE", gid, branch)
                .mapTo(Integer.class)
                .one();
        return () -> {
            other.rollback();
            other.close();
        };
    }

    @Override
    protected int effects(String gid, String branch, Operation operation) {
        synchronized (service) {
            return service.effects.getOrDefault(gid + " " + branch + " " + operation, 0);
        }
    }

    /** Has one effect for each key. */
    private final class Service implements OutsideSteps<String, byte[]> {
        private final Map<String, Integer> effects = new HashMap<>();
        private final Map<String, byte[]> results = new HashMap<>();
        private final Set<String> keys = new HashSet<>();
        private final Set<String> cancelled = new HashSet<>();

        @Override
        public synchronized byte[] onTry(OutsideCall call, String request) {
            if (request.startsWith(REFUSE) || (remembersCancels && cancelled.contains(call.key()))) {
                throw new RefusedException(request);
            }
            effect(call, Operation.TRY);
            return results.computeIfAbsent(call.key(), key -> nextResult());
        }

        @Override
        public synchronized void onConfirm(OutsideCall call, String request, byte @Nullable [] result) {
            receivedResult(result);
            effect(call, Operation.CONFIRM);
        }

        @Override
        public synchronized void onCancel(OutsideCall call, String request, byte @Nullable [] result) {
            if (result == null || result.length <= Payload.MAX_BYTES) {
                receivedResult(result);
            }
            cancelled.add(call.tryKey());
            if (remembersCancels ? keys.contains(call.tryKey()) : result != null) {
                effect(call, Operation.CANCEL);
            }
        }

        private void effect(OutsideCall call, Operation operation) {
            if (keys.add(call.key())) {
                effects.merge(call.gid() + " " + call.branch() + " " + operation, 1, Integer::sum);
            }
        }
    }
}
