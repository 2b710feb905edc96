package io.coordkit.lock;

import io.coordkit.internal.logging.Runbook;
import io.coordkit.lock.internal.engine.LeaderMarker;
import io.coordkit.lock.internal.engine.LockArguments;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The term of a candidate from {@link LeaderElection#join}. Between the two callbacks, it keeps the address published. */
record ListenerWork(LockClient locks, String name, String address, LeaderListener listener) implements LeaderTerm.Work {
    private static final Logger log = LoggerFactory.getLogger(LeaderElection.class);
    private static final Duration MARKER_CHECK = Duration.ofSeconds(1);

    @Override
    public void run(LeaderTerm term) throws Exception {
        try (LeaderMarker marker = new LeaderMarker(locks, name, address, term.hold())) {
            marker.publish();
            Hold leadership = term.begin();
            try {
                listener.elected(leadership);
                while (!term.isStopped()) {
                    TimeUnit.NANOSECONDS.sleep(MARKER_CHECK.toNanos());
                    marker.publish();
                }
            } catch (InterruptedException e) {
                if (!term.isStopped()) { // the application's own interrupt
                    term.resign();
                }
            } finally {
                marker.withdraw(); // first, so that no caller is sent to a process that no longer leads
                term.end();
                depose(term);
                leadership.close();
            }
        }
    }

    /** Logs a failure here, because the election ignores the exceptions of a leader that has lost its lock. */
    private void depose(LeaderTerm term) {
        try {
            listener.deposed();
        } catch (Exception | Error e) {
            log.error(
                    "Election '{}': deposed() failed, so the leader's work may still run beside the next leader. Stop"
                            + " that work, or restart this process. {}",
                    LockArguments.printable(name),
                    Runbook.APPLICATION_CODE.see(),
                    e);
            term.resign(); // lets another candidate go first
        }
    }
}
