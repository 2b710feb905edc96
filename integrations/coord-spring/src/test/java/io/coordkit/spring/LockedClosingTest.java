package io.coordkit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockLostException;
import io.coordkit.lock.Locks;
import io.coordkit.testkit.Patiently;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.core.env.Environment;

/** A {@link Locked} method closes its own application, as a batch job does. */
class LockedClosingTest {
    private final LockedApplication application = new LockedApplication(List.of(), Job.class);
    private final Job job = application.bean(Job.class);
    private final LockClient other =
            Locks.open(application.bean(Environment.class).getRequiredProperty("coordkit.locks.uri"));

    static class Job {
        @Locked(value = "#{#names}", atMost = "1h")
        public void run(Object names, Runnable work) {
            work.run();
        }

        @Locked(value = "later", atMost = "1h")
        public CompletableFuture<String> later(Runnable start) {
            start.run();
            return CompletableFuture.completedFuture("done");
        }
    }

    @AfterEach
    void stop() {
        application.close();
        other.close();
    }

    @Test
    void plainNestedAndSeveralLocks_areReleased_withoutAnInterrupt() throws Exception {
        AtomicBoolean interrupted = new AtomicBoolean(true);
        Runnable exit = () -> {
            application.close();
            interrupted.set(Thread.interrupted());
        };
        assertThatThrownBy(() -> job.run("a", () -> job.run("a", () -> job.run(List.of("a", "b"), exit))))
                .isInstanceOf(LockLostException.class);

        assertThat(interrupted).isFalse();
        assertThat(other.admin().list("", 10)).isEmpty();
    }

    @Test
    void methodWithAFuture_keepsItsLock_becauseItsWorkMayRunElsewhere() throws Exception {
        LockClient own = application.bean(LockClient.class);
        assertThatThrownBy(job.later(() -> Patiently.closeWithoutWaiting(own))::join)
                .hasRootCauseInstanceOf(LockLostException.class);

        assertThat(other.admin().list("", 10)).containsExactly("later");
    }
}
