package io.coordkit.samples.limits;

/** Decides whether calls may run. Implementations are thread-safe. */
@FunctionalInterface
interface RateLimiter {
    /**
     * Counts a call if it passes. A rejected call is not counted.
     *
     * @param caller the callers are counted separately
     */
    Decision request(String caller);
}
