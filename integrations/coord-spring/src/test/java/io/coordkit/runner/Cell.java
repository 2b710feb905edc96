package io.coordkit.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.coordkit.internal.concurrent.Threads;
import io.coordkit.outbox.Inbox;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;

/** One call of one {@link Place} in one {@link Shop}, with an account of its own. */
record Cell(Shop shop, Place place, String id) {
    Cell(Shop shop, Place place) {
        this(shop, place, shop.account());
    }

    /** Runs the task on a new thread. */
    static CompletableFuture<Boolean> async(ThrowingCallable task) {
        return CompletableFuture.supplyAsync(
                () -> {
                    Throwable failure = catchThrowable(task);
                    if (failure != null) {
                        throw new CompletionException(failure);
                    }
                    return true;
                },
                work -> Threads.ofOpener().start("test", work));
    }

    Cell another() {
        return new Cell(shop, place);
    }

    boolean hasSpring() {
        return shop.stack.hasSpring();
    }

    /** Sets the code of the call: one effect, and then the rest. */
    void script(Inbox.Action rest) {
        shop.scripts.put(id, connection -> {
            shop.change(connection, id);
            rest.run(connection);
        });
    }

    /** Makes the call, and returns its failure. */
    @Nullable
    Throwable call(Inbox.Action rest) {
        script(rest);
        return catchThrowable(() -> place.call(shop, id));
    }

    void assertCommits(int effects, Inbox.Action rest) {
        assertThat(call(rest)).isNull();
        assertEffects(effects);
    }

    void assertFails(String message, Inbox.Action rest) {
        assertThat(call(rest)).hasStackTraceContaining(message);
        assertEffects(0);
    }

    /** Also checks that Coordkit's row is committed if, and only if, there are effects. */
    void assertEffects(int expected) {
        assertThat(shop.outside.queryForObject("SELECT effects FROM account WHERE id = ?", Integer.class, id))
                .as("effects")
                .isEqualTo(expected);
        assertThat(place.hasRow(shop, id)).as("Coordkit's row").isEqualTo(expected > 0);
    }
}
