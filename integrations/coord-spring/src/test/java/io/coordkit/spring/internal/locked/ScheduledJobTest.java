package io.coordkit.spring.internal.locked;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.lock.Mutex;
import io.coordkit.lock.memory.MemoryLocks;
import io.coordkit.observe.CoordEvent.LockAcquired;
import io.coordkit.spring.Locked;
import io.coordkit.testkit.Patiently;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.AdditionalAnswers;
import org.mockito.Mockito;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.AsyncConfigurer;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import reactor.core.publisher.Mono;

/** Each instance has its own clock, and the test runs the tasks that Spring has given to the scheduler. */
@Timeout(120)
class ScheduledJobTest {
    private static final Instant THREE = Instant.parse("2030-01-01T03:00:00Z");
    private static final String DAILY = "0 0 3 * * *";
    private static final Duration DAY = Duration.ofDays(1);
    private static final Duration MAX_WAIT = Duration.ofSeconds(40);

    private final MemoryLocks store = MemoryLocks.create();
    private final List<Instance> instances = new ArrayList<>();
    private final Runs runs = new Runs(new CopyOnWriteArrayList<>());

    private boolean limitsLeases;

    record Runs(List<String> names) {}

    @AfterEach
    void stop() {
        store.start();
        instances.forEach(instance -> instance.context.close());
    }

    static class Jobs {
        @Autowired
        Runs runs = new Runs(List.of());

        @Scheduled(cron = "${daily}", zone = "${zone}")
        @Locked("jobs")
        public void bill() {
            runs.names().add("bill");
        }

        @Scheduled(cron = DAILY, zone = "UTC")
        @Locked("jobs")
        public void sameLock() {
            runs.names().add("sameLock");
        }

        @Scheduled(cron = DAILY, zone = "UTC")
        @Scheduled(cron = "0 0 3,4 * * *", zone = "UTC")
        @Scheduled(cron = "-")
        @Locked("several")
        public void several() {
            runs.names().add("several");
        }

        @Scheduled(cron = DAILY, zone = "UTC")
        @Locked(value = "prices", mode = Locked.Mode.READ)
        public void read() {
            runs.names().add("read");
        }

        @Scheduled(cron = DAILY, zone = "UTC")
        @Locked(value = "spaced", atLeast = "1h", atMost = "2h")
        public void spaced() {
            runs.names().add("spaced");
        }

        @Scheduled(cron = DAILY, zone = "UTC")
        @Scheduled(fixedDelay = 1)
        @Locked("mixed")
        public void mixed() {
            runs.names().add("mixed");
        }

        @Scheduled(cron = DAILY, zone = "UTC")
        @Scheduled(cron = "10 0 3 * * *", zone = "UTC")
        @Locked("twice")
        public void twice() {
            runs.names().add("twice");
        }

        @Async
        @Scheduled(cron = DAILY, zone = "UTC")
        @Locked("async")
        public void async() {
            runs.names().add("async");
        }

        @Scheduled(fixedDelay = 1) // so that the task waits for its subscription
        @Scheduled(cron = DAILY, zone = "UTC")
        @Locked("reactive")
        public Mono<Void> reactive() {
            return Mono.fromRunnable(() -> runs.names().add("reactive"));
        }
    }

    record Caller(Jobs jobs) {
        @Scheduled(cron = DAILY)
        public void callBill() {
            jobs.bill();
        }
    }

    @EnableAsync
    @EnableScheduling
    static class Threads implements AsyncConfigurer {
        @Override
        public Executor getAsyncExecutor() {
            return task -> CompletableFuture.runAsync(task, work -> new Thread(work).start())
                    .join();
        }
    }

    private final class Instance {
        final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        final List<String> acquired = new CopyOnWriteArrayList<>();
        /** A call reads the ticker at its start, and once before each retry. */
        final AtomicInteger ticks = new AtomicInteger();

        final LockClient locks = store.connect(LockOptions.DEFAULTS, event -> {
            if (event instanceof LockAcquired lock) {
                acquired.add(lock.lock());
            }
        });
        volatile Instant now = THREE.minusSeconds(3_600);

        Instance(String... properties) {
            TestPropertyValues.of("daily=" + DAILY, "zone=UTC").and(properties).applyTo(context);
            context.registerBean(LockClient.class, () -> limitsLeases ? withoutLeases(locks) : locks);
            context.registerBean(Runs.class, () -> runs);
            context.registerBean(TaskScheduler.class, () -> Mockito.mock(TaskScheduler.class));
            context.registerBean("jobs", Jobs.class);
            context.registerBean(
                    "coordkitLockedSchedulerCalls",
                    SchedulerCalls.class,
                    () -> new SchedulerCalls(
                            context.getBean(LockedPostProcessor.class), context, () -> now, this::tick));
            context.register(Caller.class, Threads.class, LockedConfiguration.class);
            context.refresh();
            instances.add(this);
        }

        void fire(String method, Instant time) {
            now = time;
            context.getBean(ScheduledTaskHolder.class).getScheduledTasks().stream()
                    .map(ScheduledTask::getTask)
                    .filter(task -> task.toString().endsWith("." + method))
                    .min(Comparator.comparing(task -> task instanceof CronTask))
                    .orElseThrow()
                    .getRunnable()
                    .run();
        }

        private long tick() {
            ticks.incrementAndGet();
            return Duration.between(THREE, now).toNanos();
        }

        CompletableFuture<Void> fireInOutage(String method, Instant time) {
            store.stop();
            var call = CompletableFuture.runAsync(() -> fire(method, time), task -> new Thread(task).start());
            awaitRetry(call);
            return call;
        }

        void awaitRetry(CompletableFuture<Void> call) {
            int before = ticks.get();
            Patiently.await("a retry", MAX_WAIT, () -> call.isDone() || ticks.get() >= before + 2);
            assertThat(call).isNotDone();
        }

        Duration left(String lock) throws InterruptedException {
            return locks.admin().inspect(lock).orElseThrow().left().orElseThrow();
        }
    }

    /** Answers as Redlock does for a lease above its {@code max-ttl}. */
    private static LockClient withoutLeases(LockClient locks) {
        LockClient limited = Mockito.mock(LockClient.class, AdditionalAnswers.delegatesTo(locks));
        Mutex rejected = Mockito.mock(Mutex.class, call -> {
            throw new LockUnreachableException("any", "rejected", new ConfigurationException("too long"));
        });
        Mockito.doAnswer(call -> {
                    Mutex mutex =
                            Mockito.mock(Mutex.class, AdditionalAnswers.delegatesTo(locks.mutex(call.getArgument(0))));
                    Mockito.doReturn(rejected).when(mutex).withLease(Mockito.any(), Mockito.any());
                    return mutex;
                })
                .when(limited)
                .mutex(Mockito.anyString());
        return limited;
    }

    @Test
    void storeWithoutLongLeases_keepsTheClaimByRenewals() {
        limitsLeases = true;
        new Instance().fire("bill", THREE);
        new Instance().fire("bill", THREE);

        assertThat(runs.names()).containsExactly("bill");
    }

    @ParameterizedTest
    @ValueSource(strings = {"bill", "async", "reactive"})
    void eachCronTime_givesOneRun_alsoIfCallsAreEarlyOrLate(String job) {
        Instance first = new Instance();
        Instance second = new Instance();
        first.fire(job, THREE.minusMillis(job.equals("reactive") ? 50 : 3_000)); // that job also has an interval
        second.fire(job, THREE.plusSeconds(7_200));
        assertThat(runs.names()).containsExactly(job);

        second.fire(job, THREE.plus(DAY));
        first.fire(job, THREE.plus(DAY).minusMillis(1));
        assertThat(runs.names()).containsExactly(job, job);
    }

    @Test
    void claim_hasTheTimeInItsName_andOutlastsItsInstance() throws Exception {
        Instance first = new Instance("daily=0 30 * * * *", "zone=Asia/Kolkata");
        first.fire("bill", THREE.plusSeconds(1)); // 8:30 there
        first.context.close();

        assertThat(new Instance().left("cron:jobs:jobs.bill:2030-01-01T03:00:00Z"))
                .isBetween(Duration.ofMinutes(55), Duration.ofMinutes(61));
    }

    @Test
    void callThatIsLateBeyondTheNextTime_countsForThatOne() {
        Instance late = new Instance();
        late.fire("bill", THREE.plus(DAY).plusSeconds(5));

        assertThat(late.acquired).containsExactly("jobs", "cron:jobs:jobs.bill:" + THREE.plus(DAY));
    }

    @Test
    void severalCrons_giveOneRunForACommonTime() throws Exception {
        Instance only = new Instance();
        only.fire("several", THREE);
        only.fire("several", THREE);
        only.fire("several", THREE.plusSeconds(3_600));

        assertThat(runs.names()).containsExactly("several", "several");
        assertThat(only.left("cron:several:jobs.several:" + THREE)).isGreaterThan(Duration.ofHours(23));
    }

    @Test
    void startupRunShortlyBeforeACronTime_leavesThatTimeToItsCall() {
        List<Instance> both = List.of(new Instance(), new Instance());
        both.forEach(instance -> instance.fire("mixed", THREE.minusSeconds(5)));
        assertThat(runs.names()).hasSize(2);

        both.forEach(instance -> instance.fire("mixed", THREE));
        assertThat(runs.names()).hasSize(3);
    }

    @Test
    void callThatMayBeEarlyOrOfAnInterval_letsNoSecondCallRunForThatTime() {
        Instance only = new Instance();
        only.fire("mixed", THREE.minusMillis(1));
        only.fire("mixed", THREE);

        assertThat(runs.names()).containsExactly("mixed");
    }

    @Test
    void cronsThatAreSecondsApart_eachClaimTheirOwnTime() {
        List<Instance> both = List.of(new Instance(), new Instance());
        both.forEach(instance -> instance.fire("twice", THREE));
        both.forEach(instance -> instance.fire("twice", THREE.plusSeconds(10)));

        assertThat(runs.names()).containsExactly("twice", "twice");
        assertThat(both.get(0).acquired)
                .filteredOn(lock -> lock.startsWith("cron:"))
                .containsExactly("cron:twice:jobs.twice:" + THREE, "cron:twice:jobs.twice:" + THREE.plusSeconds(10));
    }

    @Test
    void jobsWithOneLock_bothRun_alsoIfAnInstanceFoundItBusy() throws Exception {
        Instance first = new Instance();
        try (Hold running = first.locks.mutex("jobs").acquire(MAX_WAIT)) {
            new Instance().fire("sameLock", THREE);
            running.closeAndWait(MAX_WAIT);
        }
        first.fire("bill", THREE);
        first.fire("sameLock", THREE);

        assertThat(runs.names()).containsExactly("bill", "sameLock");
    }

    @Test
    void directCalls_alwaysRun_andClaimNoTime() {
        Instance only = new Instance();
        only.fire("callBill", THREE);
        only.context.getBean(Jobs.class).bill();

        assertThat(only.acquired).containsExactly("jobs", "jobs");
        only.fire("bill", THREE);
        only.context.getBean(Jobs.class).bill();
        assertThat(runs.names()).hasSize(4);
    }

    @Test
    void readers_andCallsOfAnInterval_runOnEachInstance() {
        for (Instance instance : List.of(new Instance(), new Instance())) {
            instance.fire("read", THREE);
            instance.fire("mixed", THREE);
            instance.fire("mixed", THREE.plusSeconds(1));
        }
        assertThat(runs.names()).containsExactly("read", "mixed", "mixed", "read", "mixed");
    }

    @Test
    void lateCallThatIsSkipped_leavesNoMinimumLease() {
        Instance first = new Instance();
        first.fire("spaced", THREE);
        store.forget("spaced");
        new Instance().fire("spaced", THREE.plusSeconds(7_200));

        assertThat(runs.names()).containsExactly("spaced");
        Patiently.await(
                "the release",
                MAX_WAIT,
                () -> !first.locks.mutex("spaced").asReentrantLock().isLocked());
    }

    @ParameterizedTest
    @ValueSource(strings = {"bill", "reactive"})
    void outageOfTheStore_delaysTheRun(String job) throws Exception {
        Instance only = new Instance();
        CompletableFuture<Void> call = only.fireInOutage(job, THREE);
        only.now = THREE.plusSeconds(55);
        only.awaitRetry(call);
        store.start();
        call.get(1, TimeUnit.MINUTES);

        assertThat(runs.names()).containsExactly(job);
    }

    /** The test's hold stands for a request that was granted, but whose answer was lost. */
    @Test
    void busyClaimAfterAnOutage_isRequestedAgain() throws Exception {
        Instance only = new Instance();
        Hold unanswered = only.locks
                .mutex("cron:spaced:jobs.spaced:" + THREE)
                .withLease(DAY)
                .acquire(MAX_WAIT);
        CompletableFuture<Void> call = only.fireInOutage("spaced", THREE);
        store.start();
        Patiently.await("the job's own lock", MAX_WAIT, () -> call.isDone() || only.acquired.contains("spaced"));
        only.awaitRetry(call);
        unanswered.close();
        call.get(1, TimeUnit.MINUTES);

        assertThat(runs.names()).containsExactly("spaced");
    }

    @Test
    void longOutage_failsTheCall_andTheNextOnesAtOnce() throws Exception {
        Instance only = new Instance();
        CompletableFuture<Void> call = only.fireInOutage("mixed", THREE);
        only.now = THREE.plusSeconds(61);
        assertThatThrownBy(() -> call.get(1, TimeUnit.MINUTES)).hasCauseInstanceOf(LockUnreachableException.class);
        assertThatThrownBy(() -> only.fire("mixed", THREE.plusSeconds(62)))
                .isInstanceOf(LockUnreachableException.class);

        CompletableFuture<Void> nextDay = only.fireInOutage("mixed", THREE.plus(DAY));
        store.start();
        nextDay.get(1, TimeUnit.MINUTES);
        assertThat(runs.names()).containsExactly("mixed");
    }

    /** The clock stands still, so a call that retried would never end. */
    @Test
    void allJobs_shareTheRetriesOfOneOutage() throws Exception {
        Instance only = new Instance();
        CompletableFuture<Void> call = only.fireInOutage("bill", THREE);
        only.now = THREE.plusSeconds(61);
        assertThatThrownBy(() -> call.get(1, TimeUnit.MINUTES)).hasCauseInstanceOf(LockUnreachableException.class);
        assertThatThrownBy(() -> only.fire("mixed", THREE.plusSeconds(62)))
                .isInstanceOf(LockUnreachableException.class);
        assertThatThrownBy(() -> only.fire("read", THREE.plusSeconds(300)))
                .isInstanceOf(LockUnreachableException.class);
    }

    @Test
    void outageAfterAnAnswer_hasItsOwnRetries() throws Exception {
        Instance only = new Instance();
        for (int second : List.of(0, 120)) {
            CompletableFuture<Void> call = only.fireInOutage("mixed", THREE.plusSeconds(second));
            store.start();
            call.get(1, TimeUnit.MINUTES);
        }
        assertThat(runs.names()).containsExactly("mixed", "mixed");
    }

    @Test
    void directCallsAndTheShutdown_doNotWaitForTheStore() {
        Instance only = new Instance();
        CompletableFuture<Void> call = only.fireInOutage("bill", THREE);
        assertThatThrownBy(only.context.getBean(Jobs.class)::sameLock).isInstanceOf(LockUnreachableException.class);

        only.context.publishEvent(new ContextClosedEvent(only.context));
        assertThatThrownBy(() -> call.get(1, TimeUnit.MINUTES)).hasCauseInstanceOf(LockUnreachableException.class);
    }
}
