package io.coordkit.testkit.internal;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static net.bytebuddy.matcher.ElementMatchers.hasSuperType;
import static net.bytebuddy.matcher.ElementMatchers.is;
import static net.bytebuddy.matcher.ElementMatchers.nameMatches;
import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.none;
import static net.bytebuddy.matcher.ElementMatchers.takesNoArguments;

import io.coordkit.lock.spi.Candidacy;
import java.lang.instrument.Instrumentation;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.LockSupport;
import net.bytebuddy.agent.builder.AgentBuilder;
import net.bytebuddy.asm.Advice;
import org.jspecify.annotations.Nullable;

/**
 * The Java agent of {@code scripts/test-jitter}. It delays the start of each thread, and its first request for a permit
 * of a connection pool, by 0 to 100 ms. It delays each release of a lock on a server by 0 to 500 ms. A test that relies on an order that nobody promises then fails often instead of
 * rarely. A release needs the longer delay, because the client that inspects the store often starts threads first.
 *
 * <p>The agent's argument is the seed. A delay follows from the seed and the number of the thread, so a seed repeats its
 * delays as long as the threads are created in the same order.
 */
public final class Jitter {
    private static final String SEED = "coordkit.jitter.seed";
    private static final String RELEASER = "jitter-release";
    private static final int MAX_START_MILLIS = 100;
    private static final int MAX_RELEASE_MILLIS = 500;
    private static final ThreadLocal<Boolean> HAS_ASKED = ThreadLocal.withInitial(() -> false);

    private Jitter() {}

    public static void premain(String seed, Instrumentation instrumentation) {
        System.setProperty(SEED, Long.toString(Long.parseLong(seed)));
        new AgentBuilder.Default()
                .disableClassFormatChanges()
                .with(AgentBuilder.RedefinitionStrategy.RETRANSFORMATION)
                .with(AgentBuilder.Listener.StreamWriting.toSystemError().withErrorsOnly())
                .ignore(none())
                .type(is(Thread.class))
                .transform((type, name, loader, module, domain) ->
                        type.visit(Advice.to(LateStart.class).on(named("run"))))
                // The threads of a pool take their tasks in order, however late they start.
                .type(named("io.coordkit.internal.budget.ConnectionBudget"))
                .transform((type, name, loader, module, domain) ->
                        type.visit(Advice.to(LateRequest.class).on(named("take"))))
                // Locks in memory are left out, because they promise to answer at once.
                .type(nameMatches("io\\.coordkit\\.lock\\.(redis|redlock|etcd|zookeeper|sql)\\..*")
                        .and(hasSuperType(named("io.coordkit.lock.spi.Candidacy"))))
                .transform((type, name, loader, module, domain) -> type.visit(
                        Advice.to(LateRelease.class).on(named("abandon").and(takesNoArguments()))))
                .installOn(instrumentation);
    }

    /** Sends the release on a new thread, whose start is delayed. Returns null on such a thread. */
    public static @Nullable CompletionStage<Void> postpone(Candidacy request) {
        if (Thread.currentThread().getName().equals(RELEASER)) {
            return null;
        }
        return CompletableFuture.supplyAsync(request::abandon, release -> {
                    Thread thread = new Thread(release, RELEASER);
                    thread.setDaemon(true);
                    thread.start();
                })
                .thenCompose(answer -> answer);
    }

    public static void delayFirstRequest() {
        if (!HAS_ASKED.get()) {
            HAS_ASKED.set(true);
            long seed = Long.getLong(SEED, 0) * 999_983 + Thread.currentThread().threadId();
            LockSupport.parkNanos(MILLISECONDS.toNanos(new SplittableRandom(seed).nextInt(MAX_START_MILLIS + 1)));
        }
    }

    /** Its code is copied into {@link Thread}, so it can use only constants and the JDK. */
    static final class LateStart {
        private LateStart() {}

        @Advice.OnMethodEnter
        static void delay() {
            Thread thread = Thread.currentThread();
            long seed = Long.getLong(SEED, 0) * 1_000_003 + thread.threadId();
            int max = thread.getName().equals(RELEASER) ? MAX_RELEASE_MILLIS : MAX_START_MILLIS;
            try {
                Thread.sleep(new SplittableRandom(seed).nextInt(max + 1));
            } catch (InterruptedException e) {
                thread.interrupt();
            }
        }
    }

    static final class LateRequest {
        private LateRequest() {}

        @Advice.OnMethodEnter
        static void delay() {
            delayFirstRequest();
        }
    }

    static final class LateRelease {
        private LateRelease() {}

        @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
        static @Nullable CompletionStage<Void> skip(@Advice.This Candidacy request) {
            return postpone(request);
        }

        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable") // the assignment replaces the method's result
        static void answer(
                @Advice.Enter @Nullable CompletionStage<Void> postponed,
                @Advice.Return(readOnly = false) CompletionStage<Void> result) {
            if (postponed != null) {
                result = postponed;
            }
        }
    }
}
