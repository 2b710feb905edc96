package io.coordkit.testkit.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.lock.Mutex;
import io.coordkit.lock.spi.Answer;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.testkit.Rule;
import io.coordkit.testkit.sql.InSurroundings;
import java.time.Duration;
import java.util.List;

/**
 * Tests lock clients when answers of the store are repeated, late, lost or missing. Part of
 * {@link LockBackendContract}.
 */
abstract class AnswerRules extends OrderRules {
    @Rule
    @InSurroundings
    void L6_aRepeatedRequestIsTheSameGrant() throws Exception {
        LockBackend mine = backend();
        Candidacy candidacy = mine.stand(name, LONG_TTL, () -> {});
        Answer first = answer(candidacy.request());
        Answer second = answer(candidacy.request());
        assertThat(List.of(first, second)).allMatch(Answer.Granted.class::isInstance);
        assertThat(((Answer.Granted) second).grant()).isEqualTo(((Answer.Granted) first).grant());
        answer(candidacy.abandon());
        Mutex other = client(LONG_TTL).mutex(name);
        other.acquire(patience()).close();
    }

    @Rule
    void L16_aSilentStoreIsUnreachableNotBusy() {
        DelegatingBackend cut = new DelegatingBackend(openBackend());
        Mutex mutex = client(cut, shortTtl()).mutex(name);
        cut.cutAll();
        assertThatThrownBy(mutex::tryAcquire)
                .isInstanceOf(LockUnreachableException.class)
                .hasMessageContaining(name);
        assertThatThrownBy(() -> mutex.acquire(A_WHILE)).isInstanceOf(LockUnreachableException.class);
    }

    @Rule
    void L23_aFirstAcquireWhoseReplyIsLostIsOneHold() throws Exception {
        DelegatingBackend lossy = new DelegatingBackend(openBackend());
        Mutex mine = client(lossy, LONG_TTL).mutex(name);
        Mutex other = client(LONG_TTL).mutex(name);
        lossy.loseAReply();
        try (Hold held = mine.acquire(patience())) {
            held.check();
            assertThat(other.tryAcquire()).as("while it is held").isEmpty();
        }
        acquireSoon(other); // after one close
    }

    @Rule
    void L32_aTtlShorterThanTheRoundTripIsReported() throws Exception {
        Duration ttl = shortTtl();
        DelegatingBackend slow = new DelegatingBackend(openBackend());
        Mutex mutex = client(slow, ttl).mutex(name);
        slow.delayAnswers(ttl.plus(ttl.dividedBy(4)));
        String namesTtl = "TTL of " + (ttl.toSeconds() == 0 ? ttl.toMillis() + " ms" : ttl.toSeconds());
        assertThatThrownBy(mutex::tryAcquire)
                .isInstanceOf(LockUnreachableException.class)
                .hasMessageContaining(name)
                .hasMessageContaining(namesTtl)
                .hasMessageContaining("round trip")
                .hasMessageMatching("(?s).*answered [0-9.]+ m?s after the request.*");
        Throwable failure = catchThrowable(() -> mutex.acquire(ttl.multipliedBy(3)));
        if (failure instanceof LockUnreachableException silent
                && String.valueOf(silent.getMessage()).contains("has not answered")) {
            throw silent; // the machine paused, and no answer came during the wait
        }
        assertThat(failure).isInstanceOf(LockUnreachableException.class).hasMessageContaining(namesTtl);
        client(ttl).mutex(name).acquire(patience()).close();
    }
}
