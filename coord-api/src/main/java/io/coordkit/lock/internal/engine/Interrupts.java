package io.coordkit.lock.internal.engine;

/** Lets calls that an interrupt would end serve methods that cannot throw an {@link InterruptedException}. */
final class Interrupts {
    private Interrupts() {}

    /** A call that may be retried after an interrupt. */
    @FunctionalInterface
    interface Call<T> {
        T make() throws InterruptedException;
    }

    /** Retries the call until no interrupt ends it. If there was an interrupt, the thread is interrupted afterwards. */
    static <T> T deferred(Call<T> call) {
        boolean interrupted = Thread.interrupted(); // a withdrawn first request could make a lock look busy
        try {
            while (true) {
                try {
                    return call.make();
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
