package io.coordkit.product.facade;

import io.coordkit.product.facade.BankProcess.Command;
import io.coordkit.testkit.server.TcpProxy;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Loses the answer to every second decision, after the log's server has stored it. A random cut rarely hits that moment,
 * in which a coordinator must neither roll back nor commit until it has asked the log.
 */
final class LostAnswers {
    private static final Pattern DECISION = Pattern.compile("(?s)INSERT[^;]{0,200}coordkit_txn_log");
    private static final Pattern BEGIN = Pattern.compile("(?i)autocommit ?= ?0|XA START|BEGIN");
    private static final Pattern COMMIT = Pattern.compile("(?i)(?<!auto)COMMIT(?![a-z])");
    private static final Pattern ROLLBACK = Pattern.compile("(?i)ROLLBACK(?! TO)|autocommit ?= ?1");

    private final AtomicInteger decisions = new AtomicInteger();
    private final Consumer<String> beforeLoss;

    /** @param beforeLoss gets the statement with a stored decision, before its coordinator notices anything */
    LostAnswers(Consumer<String> beforeLoss) {
        this.beforeLoss = beforeLoss;
    }

    /** Returns when this many answers are lost. */
    void cause(Deployment bank, int answers) {
        bank.machines.forEach(machine -> machine.toNorth().dropRepliesTo(Session::new));
        bank.tell(Command.EVICT_CONNECTIONS); // pgjdbc sends the text of a statement only on a new connection
        try {
            bank.expect(
                    () -> decisions.get() >= 2 * answers, "The bank stores too few decisions to lose their answers");
        } finally {
            bank.machines.stream().map(Machine::toNorth).forEach(TcpProxy::mend);
        }
    }

    /** Follows one connection. A decision is stored by its insert, or by the commit of local work or of a branch. */
    private final class Session implements Predicate<String> {
        private boolean isInTransaction;
        private String decision = "";

        @Override
        public boolean test(String request) {
            isInTransaction |= BEGIN.matcher(request).find();
            if (DECISION.matcher(request).find()) {
                decision = request;
            }
            if (ROLLBACK.matcher(request).find()) {
                decision = "";
            } else if (isInTransaction && !COMMIT.matcher(request).find()) {
                return false;
            }
            String stored = decision;
            decision = "";
            isInTransaction = false;
            boolean isLost = !stored.isEmpty() && decisions.incrementAndGet() % 2 == 0;
            if (isLost) {
                beforeLoss.accept(stored);
            }
            return isLost;
        }
    }
}
