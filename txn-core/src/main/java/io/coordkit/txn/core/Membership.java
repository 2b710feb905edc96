package io.coordkit.txn.core;

import io.coordkit.time.Scheduler;
import io.coordkit.txn.core.internal.LogMembership;
import io.coordkit.txn.spi.TxnLog;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Executor;

/**
 * Internal: a coordinator's lease on its transaction log. While the lease lasts, other coordinators do not take over
 * this coordinator's transactions.
 *
 * <p>This class remains so that code written for earlier versions still works. The implementation and its documentation
 * are in {@code LogMembership}.
 *
 * @deprecated This class is public by accident. It keeps working, but applications should not use it.
 */
@Deprecated(since = "0.1.0")
public final class Membership implements AutoCloseable {
    private final LogMembership membership;

    private Membership(LogMembership membership) {
        this.membership = membership;
    }

    public static Membership join(TxnLog log, String name, Duration lease, Scheduler scheduler, Executor threads) {
        return new Membership(LogMembership.join(log, name, lease, scheduler, threads));
    }

    public void onRenewal(Runnable newTick) {
        membership.onRenewal(newTick);
    }

    public void onLogIsBack(Runnable task) {
        membership.onLogIsBack(task);
    }

    public Duration renewalInterval() {
        return membership.renewalInterval();
    }

    public void requireLease() {
        membership.requireLease();
    }

    public boolean isLogAnswering() {
        return membership.isLogAnswering();
    }

    public String coordinator() {
        return membership.coordinator();
    }

    public boolean isReplaced() {
        return membership.isReplaced();
    }

    public Instant logTime() {
        return membership.logTime();
    }

    public void stop() {
        membership.stop();
    }

    @Override
    public void close() {
        membership.close();
    }
}
