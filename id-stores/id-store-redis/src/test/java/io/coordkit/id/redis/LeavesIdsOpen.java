package io.coordkit.id.redis;

/** A program that ends without closing its ID store. Its argument is the URI. */
final class LeavesIdsOpen {
    private LeavesIdsOpen() {}

    public static void main(String... arguments) {
        var _ = RedisIds.workers(arguments[0]);
        throw new IllegalStateException("This program fails on purpose before it closes its store");
    }
}
