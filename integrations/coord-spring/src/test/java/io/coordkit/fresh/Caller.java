package io.coordkit.fresh;

import io.coordkit.fresh.Store.Api;
import java.time.Duration;
import java.util.concurrent.Phaser;
import java.util.concurrent.locks.LockSupport;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Isolation;

/** One of the threads that run a scenario together. */
final class Caller {
    static final int COUNT = 3;
    static final int CUSTOMER = 8;
    static final int BOOK = 9;
    private static final int MAX_RETRIES = 20;

    /** The ID of a row that only this caller uses. */
    final int own;

    private final Store store;
    private final Data db;
    private final PlatformTransactionManager manager;
    private final Api api;
    private final Phaser together;
    private int retries;

    Caller(int own, Store store, Data db, Api api, Phaser together) {
        this.own = own;
        this.store = store;
        this.db = db;
        this.manager = db instanceof Data.WithJpa ? store.jpaManager() : store.jdbcManager();
        this.api = api;
        this.together = together;
    }

    /** Gives a wrong implementation the time to fail. A right one does not depend on it. */
    static void letOthersRun() {
        LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
    }

    void tx(Runnable work) {
        tx(Isolation.DEFAULT, false, work);
    }

    void tx(Isolation isolation, boolean isReadOnly, Runnable work) {
        Store.run(
                manager,
                settings -> {
                    settings.setIsolationLevel(isolation.value());
                    settings.setReadOnly(isReadOnly);
                },
                work);
    }

    void locked(int id, Runnable work) {
        store.locked(api, id, work);
    }

    /** Waits for the other callers, so that all have an old snapshot. A retry does not wait. */
    void meet() {
        if (retries == 0) {
            together.arriveAndAwaitAdvance();
        }
    }

    /** After this, the snapshot cannot be renewed. */
    void readAndWrite() {
        db.read(CUSTOMER);
        db.order(own);
        meet();
    }

    /** Retries after another version or a deadlock, as such programs do. */
    void retried(Runnable work) {
        while (true) {
            try {
                work.run();
                return;
            } catch (RuntimeException e) {
                boolean isConflict = e instanceof ConcurrencyFailureException
                        || FreshReadsContract.textOf(e).matches("(?s).*(Deadlock|could not serialize).*");
                if (!isConflict || ++retries > MAX_RETRIES) {
                    throw e;
                }
                letOthersRun();
            }
        }
    }
}
