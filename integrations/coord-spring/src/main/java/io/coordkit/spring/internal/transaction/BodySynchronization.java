package io.coordkit.spring.internal.transaction;

import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.framework.OwnTransaction;
import java.util.List;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionSynchronizationUtils;

/**
 * Makes the body of a two-phase commit a transaction of Spring, so that sessions and callbacks end with its decision.
 * Spring's managers cannot do that for a transaction that they have not begun: they call {@code afterCommit} as soon as
 * the method returns. Needs {@code spring-jdbc}. Only for the thread of the body.
 */
final class BodySynchronization implements ApplicationFramework.Body {
    /** The callbacks of these packages only manage connections and sessions. */
    private static final List<String> OF_DATA_ACCESS = List.of(
            "org.springframework.jdbc.",
            "org.springframework.orm.",
            "org.mybatis.spring.",
            "io.coordkit.spring.internal.");

    private final OwnTransaction body;
    private final OuterTransactions outer;
    private final BoundResources untilResumed = new BoundResources();
    private final BoundResources duringBody = new BoundResources();
    private Sessions sessions = Sessions.NONE;
    private boolean isResumed;

    private BodySynchronization(OwnTransaction body) {
        this.body = body;
        this.outer = OuterTransactions.pauseForBody();
    }

    static BodySynchronization enter(OwnTransaction body) {
        BodySynchronization entered = new BodySynchronization(body);
        TransactionSynchronizationManager.initSynchronization();
        TransactionSynchronizationManager.setActualTransactionActive(true);
        TransactionSynchronizationManager.setCurrentTransactionName(body.name());
        try {
            entered.untilResumed.replace(body, body);
            PlainConnection.bindAll(body, entered.duringBody);
            entered.sessions = Sessions.begin(body);
            entered.untilResumed.atClose(entered.sessions::close);
            return entered;
        } catch (RuntimeException | Error e) {
            entered.leave();
            throw e;
        }
    }

    @Override
    public void beforeCommit() {
        TransactionSynchronizationUtils.triggerBeforeCommit(false);
        sessions.beforeCommit();
        if (body.kind() == OwnTransaction.Kind.PARTICIPANT && hasCallbackOfApplication()) {
            throw TransactionBoundary.refusal("afterCommit and @TransactionalEventListener are not available in the"
                    + " work of an XA participant, because another process may commit it. Send a message through the"
                    + " outbox instead");
        }
    }

    private static boolean hasCallbackOfApplication() {
        return TransactionSynchronizationManager.getSynchronizations().stream()
                .map(callback -> callback.getClass().getName())
                .anyMatch(type -> OF_DATA_ACCESS.stream().noneMatch(type::startsWith));
    }

    @Override
    public void leave() {
        TransactionSynchronizationUtils.triggerBeforeCompletion();
        List<TransactionSynchronization> callbacks = TransactionSynchronizationManager.getSynchronizations();
        TransactionSynchronizationManager.clear();
        duringBody.close();
        for (TransactionSynchronization each : callbacks) {
            body.addCallback(end -> {
                if (end == OwnTransaction.End.COMMITTED) {
                    each.afterCommit();
                }
            });
        }
        body.addCallback(end -> {
            TransactionSynchronizationUtils.invokeAfterCompletion(
                    callbacks,
                    switch (end) {
                        case COMMITTED -> TransactionSynchronization.STATUS_COMMITTED;
                        case ROLLED_BACK -> TransactionSynchronization.STATUS_ROLLED_BACK;
                        case UNKNOWN -> TransactionSynchronization.STATUS_UNKNOWN;
                    });
            resume(); // the body's locks may have to end with an outer transaction
        });
    }

    @Override
    public void resume() {
        if (!isResumed) {
            isResumed = true;
            try (outer) {
                untilResumed.close();
            }
        }
    }
}
