package io.coordkit.spring.internal;

import io.coordkit.internal.CloseDeadline;
import io.coordkit.internal.WorkGate;
import io.coordkit.internal.concurrent.Threads;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;

/**
 * Lets the work that Coordkit starts commit only while all beans of the application exist. Earlier and later, an event
 * would miss its listeners, and the work would commit without their writes. Thread-safe.
 *
 * <p>The work ends after the web server and the executors have stopped, which may wait for it. Clients such as those of
 * Redis and Kafka stop later. The application's own calls are not affected.
 */
public final class ApplicationWork
        implements SmartInitializingSingleton, SmartLifecycle, ApplicationListener<ContextClosedEvent> {
    /** Spring stops higher phases first. */
    public static final int PHASE = 2;

    private static final Duration MAX_WAIT_FOR_START = Duration.ofSeconds(10);
    private static final Duration POLL = Duration.ofMillis(20);

    private final ConfigurableListableBeanFactory beans;

    /** The gates of components that need not be beans. The application may open and close any number of them. */
    private final Set<WorkGate> included = Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private final CloseDeadline deadline = new CloseDeadline(Threads.ofOpener());

    private volatile boolean hasAllBeans;
    private volatile boolean isRunning;
    private volatile boolean isClosing;
    private volatile boolean hasEnded;

    public ApplicationWork(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    /** Closes this gate together with the application. */
    public void include(WorkGate gate) {
        included.add(gate);
    }

    /**
     * Makes the work of this thread a part of the application, if Coordkit has started that work.
     *
     * @throws IllegalStateException if the application has not started in time, or has stopped
     */
    public void admitThisThread() {
        WorkGate.ofStartedWork().ifPresent(gate -> {
            include(gate);
            awaitStart(gate);
            if (hasEnded && gate.isOpen()) { // the close has not known this gate, and does not wait for its work
                throw new IllegalStateException("The application stops, so this call is repeated later");
            }
        });
    }

    private void awaitStart(WorkGate gate) {
        long began = System.nanoTime();
        while (!hasAllBeans && !gate.isAwaited()) {
            if (!gate.isOpen()
                    || Thread.currentThread().isInterrupted()
                    || System.nanoTime() - began > MAX_WAIT_FOR_START.toNanos()) {
                throw new IllegalStateException(
                        "The application has not created all its beans yet, so this call is repeated later."
                                + " Do not wait for it in a constructor or in @PostConstruct");
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    /** Closes a component. If the application closes, all components share one deadline. */
    public void closePart(String name, Runnable close) {
        if (isClosing) {
            deadline.close(name, close);
        } else {
            close.run();
        }
    }

    public boolean hasAllBeans() {
        return hasAllBeans;
    }

    public boolean isClosing() {
        return isClosing;
    }

    /** The beans that exist now. */
    public List<Object> singletons() {
        return Stream.of(beans.getSingletonNames())
                .filter(beans::containsSingleton)
                .map(beans::getSingleton)
                .filter(Objects::nonNull)
                .toList();
    }

    @Override
    public void afterSingletonsInstantiated() {
        hasAllBeans = true;
    }

    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        if (event.getApplicationContext() instanceof ConfigurableApplicationContext context
                && context.getBeanFactory().equals(beans)) {
            isClosing = true;
            isRunning = true; // Spring would not stop a paused context again
        }
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    /** A context that is only stopped or paused keeps its beans. So its work is awaited, but not ended. */
    @Override
    public void stop() {
        isRunning = false;
        Set<WorkGate> gates = new HashSet<>(WorkGate.of(singletons()));
        synchronized (included) {
            gates.addAll(included);
            if (isClosing) {
                gates.forEach(WorkGate::takeNoNewWork);
                hasEnded = true;
            }
        }
        if (isClosing) {
            closePart("work", () -> WorkGate.close(gates, WorkGate.GRACE));
        } else {
            WorkGate.awaitRunning(gates, WorkGate.GRACE);
        }
    }

    @Override
    public void start() {
        isRunning = true;
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }
}
