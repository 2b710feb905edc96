package io.coordkit.lock.internal;

import io.coordkit.internal.logging.LogText;
import io.coordkit.lock.LockPage;
import io.coordkit.lock.LockStatus;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Makes pages of locks from their names, for stores that report the state of only one lock in each call. */
public final class LockPages {
    /** Few enough that the renewals of the same client do not wait long behind these calls. */
    private static final int CALLS_AT_ONCE = 50;

    private LockPages() {}

    /** Inspects the locks concurrently. Those that are not held are left out. */
    public static CompletableFuture<LockPage> of(
            List<String> names, String next, Function<String, CompletionStage<List<LockStatus>>> holders) {
        List<LockStatus> found = new ArrayList<>();
        CompletableFuture<Void> earlier = CompletableFuture.completedFuture(null);
        for (int from = 0; from < names.size(); from += CALLS_AT_ONCE) {
            List<String> some = names.subList(from, Math.min(names.size(), from + CALLS_AT_ONCE));
            earlier = earlier.thenCompose(done -> {
                List<CompletableFuture<List<LockStatus>>> calls = some.stream()
                        .map(name -> holders.apply(name).toCompletableFuture())
                        .toList();
                return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
                        .thenRun(() -> calls.forEach(call -> found.addAll(call.join())));
            });
        }
        return earlier.thenApply(done -> new LockPage(found, next));
    }

    /** Cuts a page from the sorted names of all locks. Its last name says where the next page begins. */
    public static CompletableFuture<LockPage> cut(
            List<String> sorted, String after, int limit, Function<String, CompletionStage<List<LockStatus>>> holders) {
        int from = Math.abs(Collections.binarySearch(sorted, after) + 1);
        int to = Math.min(sorted.size(), from + limit);
        return of(sorted.subList(from, to), to < sorted.size() ? sorted.get(to - 1) : "", holders);
    }

    /** Returns the exception for a cursor that no page has returned. */
    public static IllegalArgumentException unknownCursor(String after) {
        return new IllegalArgumentException("after must be the value of next of an earlier page, was '"
                + LogText.brief(LogText.excerpt(after)) + "'");
    }
}
