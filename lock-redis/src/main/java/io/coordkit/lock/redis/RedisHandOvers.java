package io.coordkit.lock.redis;

import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Holds back a client's next request for a lock while its release probably hands that lock over to another client.
 *
 * <p>Redis runs all commands that it has received before it sends any message. So a request right behind the release
 * would delay the message to the next holder. The request loses nothing by waiting, because it only joins the queue.
 * Thread-safe.
 */
final class RedisHandOvers {
    private final Map<String, CompletionStage<?>> running = new ConcurrentHashMap<>();

    /** Notes the release of a lock for which clients compete. */
    void add(String lock, CompletionStage<?> release) {
        CompletionStage<?> ended = release.handle((answer, failure) -> lock);
        running.put(lock, ended);
        ended.thenRun(() -> running.remove(lock, ended));
    }

    /** Sends a request for the lock at once, or when the noted release has succeeded or failed. */
    <T> CompletionStage<T> after(String lock, Supplier<CompletionStage<T>> request) {
        CompletionStage<?> ended = running.get(lock);
        return ended == null ? request.get() : ended.thenCompose(any -> request.get());
    }
}
