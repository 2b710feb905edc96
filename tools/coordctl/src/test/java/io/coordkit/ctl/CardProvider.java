package io.coordkit.ctl;

import io.coordkit.testkit.txn.PaymentService;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.tcc.OutsideCall;
import io.coordkit.txn.tcc.OutsideSteps;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The calls to a provider that never forgets a key, and repeats the error that it has stored for one. */
final class CardProvider implements OutsideSteps<String, String> {
    final PaymentService service = new PaymentService(false);

    private final Set<String> failedKeys = ConcurrentHashMap.newKeySet();
    private final Map<Operation, Boolean> failures = new ConcurrentHashMap<>();

    /** Lets the next key of this operation fail for ever. */
    void failNext(Operation operation, boolean afterEffect) {
        failures.put(operation, afterEffect);
    }

    void goDown(Operation failing) {
        service.use((operation, isAnswer) -> {
            if (operation == failing) {
                throw new IOException("connection refused");
            }
        });
    }

    void comeBack() {
        service.use((operation, isAnswer) -> {});
    }

    private String send(OutsideCall call, Operation operation, Callable<String> effect) throws Exception {
        Boolean afterEffect = failures.remove(operation);
        if (afterEffect != null) {
            failedKeys.add(call.key());
            if (afterEffect) {
                effect.call();
            }
        }
        if (failedKeys.contains(call.key())) {
            throw new IOException("500, stored for this key");
        }
        return effect.call();
    }

    @Override
    public String onTry(OutsideCall call, String order) throws Exception {
        return send(call, Operation.TRY, () -> service.authorise(call.key(), order));
    }

    @Override
    public void onConfirm(OutsideCall call, String order, @Nullable String id) throws Exception {
        send(call, Operation.CONFIRM, () -> {
            service.capture(call.key(), id);
            return "captured";
        });
    }

    @Override
    public void onCancel(OutsideCall call, String order, @Nullable String id) throws Exception {
        send(call, Operation.CANCEL, () -> {
            service.cancel(call.key(), call.tryKey(), id);
            return "cancelled";
        });
    }
}
