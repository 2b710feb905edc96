package io.coordkit.lock.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.LockBackend;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** Lock requests that tests send directly to a backend. */
final class Requests {
    /** Nothing renews these requests, so their TTL is longer than any test. */
    static final Duration TTL = Duration.ofMinutes(10);

    static final Duration MAX_WAIT = Duration.ofMinutes(1);

    private Requests() {}

    static <T> T answer(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Takes a free lock. */
    static Candidacy granted(LockBackend backend, String name) throws Exception {
        Candidacy request = backend.stand(name, TTL, () -> {});
        assertThat(answer(request.request())).isInstanceOf(Answer.Granted.class);
        return request;
    }

    /** Waits for a lock that is taken. */
    static Candidacy waiting(LockBackend backend, String name, Runnable wake) throws Exception {
        Candidacy request = backend.stand(name, TTL, wake);
        assertThat(answer(request.request())).isInstanceOf(Answer.Pending.class);
        return request;
    }

    /** Takes a free lock, releases it, and returns its grant. */
    static long grant(LockBackend backend, String name) throws Exception {
        Candidacy request = backend.stand(name, TTL, () -> {});
        long grant = ((Answer.Granted) answer(request.requestOnce())).grant();
        answer(request.abandon());
        return grant;
    }
}
