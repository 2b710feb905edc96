package io.coordkit.fresh;

import static io.coordkit.fresh.Caller.BOOK;
import static io.coordkit.fresh.Caller.CUSTOMER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.sql.Savepoint;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.transaction.annotation.Isolation;

/** Programs that take locks inside transactions. Each call sells one book, unless the scenario counts something else. */
final class Scenarios {
    private final Store store;
    private final Data db;
    private final Isolation withGapLocks;
    private final AtomicInteger file = new AtomicInteger();

    /**
     * @param mayBeRejected whether its snapshot may be too old to renew
     * @param effects counts the calls that the data shows
     */
    record Scenario(String name, boolean mayBeRejected, Consumer<Caller> call, IntSupplier effects) {
        Scenario counting(IntSupplier other) {
            return new Scenario(name, mayBeRejected, call, other);
        }
    }

    Scenarios(Store store, Data db, Isolation withGapLocks) {
        this.store = store;
        this.db = db;
        this.withGapLocks = withGapLocks;
    }

    Stream<Scenario> all() {
        return Stream.concat(dangerous(), Stream.concat(harmless(), withOwnRules()));
    }

    /** These lose updates if nothing protects them. */
    private Stream<Scenario> dangerous() {
        return Stream.of(
                works(
                        "read, lock, read, write",
                        c -> c.tx(() -> {
                            db.read(CUSTOMER);
                            c.meet();
                            c.locked(BOOK, () -> db.sell(BOOK));
                        })),
                works(
                        "same, the row is in the cache",
                        c -> c.tx(() -> {
                            db.read(BOOK);
                            c.meet();
                            c.locked(BOOK, () -> db.sell(BOOK));
                        })),
                works(
                        "same, read by a subquery",
                        c -> c.tx(() -> {
                            db.read(CUSTOMER);
                            c.meet();
                            c.locked(BOOK, () -> db.set(BOOK, db.readNested(BOOK) - 1));
                        })),
                safe(
                        "two locked calls",
                        c -> c.tx(() -> {
                            c.locked(c.own, () -> db.sell(c.own));
                            c.meet();
                            c.locked(BOOK, () -> db.sell(BOOK));
                        })),
                safe(
                        "read, insert, lock, read, write",
                        c -> c.tx(() -> {
                            db.read(BOOK);
                            db.order(c.own);
                            c.meet();
                            c.locked(BOOK, () -> db.set(BOOK, db.read(BOOK) - 1));
                        })),
                safe(
                        "same, with the object from before",
                        c -> c.tx(() -> {
                            Runnable sale = db.prepare(BOOK);
                            db.order(c.own);
                            c.meet();
                            c.locked(BOOK, sale);
                        })),
                safe(
                        "same, read by a stored function",
                        c -> c.tx(() -> {
                            c.readAndWrite();
                            c.locked(BOOK, () -> db.set(BOOK, store.number("SELECT stock_of(9)") - 1));
                        })),
                works(
                        "schema read, lock, read, write",
                        c -> c.tx(() -> {
                            store.jdbc.execute((ConnectionCallback<?>) sql -> sql.getMetaData()
                                    .getColumns(sql.getCatalog(), null, "stock", null)
                                    .next());
                            c.meet();
                            c.locked(BOOK, () -> db.sell(BOOK));
                        })),
                works(
                        "unlock before the commit",
                        c -> c.tx(() -> {
                            c.meet();
                            c.locked(BOOK, () -> {});
                            c.locked(BOOK, () -> db.sell(BOOK));
                            Caller.letOthersRun();
                        })),
                works(
                        "open-in-view",
                        c -> store.inView(() -> {
                            db.read(BOOK);
                            c.meet();
                            c.locked(BOOK, () -> c.tx(() -> db.sell(BOOK)));
                        })),
                works(
                        "READ_COMMITTED",
                        c -> c.tx(Isolation.READ_COMMITTED, false, () -> {
                            db.read(BOOK);
                            db.order(c.own);
                            c.meet();
                            c.locked(BOOK, () -> db.sell(BOOK));
                        })));
    }

    /** A protection must not be stricter than this. */
    private Stream<Scenario> harmless() {
        return Stream.of(
                works(
                        "FOR UPDATE",
                        c -> c.tx(() -> {
                            c.readAndWrite();
                            c.locked(BOOK, () -> db.sellForUpdate(BOOK));
                        })),
                works("lock, then the transaction", c -> {
                    c.meet();
                    c.locked(
                            BOOK,
                            () -> c.tx(() -> {
                                db.read(CUSTOMER);
                                db.order(c.own);
                                c.locked(BOOK, () -> db.sell(BOOK));
                            }));
                }),
                works(
                        "decrement only",
                        c -> c.tx(() -> {
                            c.readAndWrite();
                            c.locked(BOOK, () -> {
                                db.decrement(BOOK);
                                db.order(c.own);
                            });
                            db.read(c.own);
                        })),
                works(
                        "insert, then lock",
                        c -> c.tx(() -> {
                            db.order(c.own);
                            c.meet();
                            c.locked(BOOK, () -> db.sell(BOOK));
                        })),
                works(
                                "lock guards a file",
                                c -> c.tx(() -> {
                                    c.readAndWrite();
                                    c.locked(BOOK, () -> {
                                        int old = file.get();
                                        Caller.letOthersRun();
                                        file.set(old + 1);
                                    });
                                }))
                        .counting(file::get),
                works(
                        "read, lock, @Version",
                        c -> c.retried(() -> c.tx(() -> {
                            db.read(CUSTOMER);
                            c.meet();
                            c.locked(BOOK, () -> db.readVersioned(BOOK).run());
                        }))),
                works(
                        "@Version read before the lock",
                        c -> c.retried(() -> c.tx(() -> {
                            Runnable write = db.readVersioned(BOOK);
                            c.meet();
                            c.locked(BOOK, write);
                        }))),
                works(
                        "read, lock, unrelated read",
                        c -> c.tx(() -> {
                            db.read(CUSTOMER);
                            c.meet();
                            c.locked(BOOK, () -> {
                                db.ordersOf(-1);
                                db.decrement(BOOK);
                            });
                        })),
                safe(
                        "read, insert, lock, unrelated read",
                        c -> c.tx(() -> {
                            c.readAndWrite();
                            c.locked(BOOK, () -> {
                                db.read(c.own);
                                db.decrement(BOOK);
                            });
                        })),
                works(
                                "own lock each: check, then insert",
                                c -> c.tx(() -> {
                                    db.read(CUSTOMER);
                                    c.meet();
                                    register(c);
                                }))
                        .counting(this::orders),
                safe(
                                "same, after a write",
                                c -> c.tx(() -> {
                                    db.read(CUSTOMER);
                                    db.decrement(c.own);
                                    c.meet();
                                    register(c);
                                }))
                        .counting(this::orders));
    }

    /** These catch a protection that changes the transaction. */
    private Stream<Scenario> withOwnRules() {
        return Stream.of(
                works(
                        "read-only keeps its snapshot",
                        c -> c.tx(Isolation.REPEATABLE_READ, true, () -> {
                            int before = db.readNested(BOOK);
                            sellElsewhere();
                            c.locked(
                                    c.own, () -> assertThat(db.readNested(BOOK)).isEqualTo(before));
                        })),
                works(
                        "no lock: keeps its snapshot",
                        c -> c.tx(Isolation.REPEATABLE_READ, false, () -> {
                            int before = db.readNested(BOOK);
                            sellElsewhere();
                            db.order(c.own);
                            assertThat(db.readNested(BOOK)).isEqualTo(before);
                        })),
                works(
                                "gap lock still stops a twin",
                                c -> c.retried(() -> c.tx(withGapLocks, false, () -> {
                                    db.read(CUSTOMER);
                                    c.locked(c.own, () -> db.decrement(c.own));
                                    boolean isFirst = store.jdbc
                                            .queryForList("SELECT id FROM purchase WHERE buyer = 7 FOR UPDATE")
                                            .isEmpty();
                                    c.meet();
                                    if (isFirst) {
                                        db.order(7);
                                    }
                                })))
                        .counting(() -> orders() * Caller.COUNT),
                works("rollback undoes a SELECT that wrote", c -> {
                    assertThatExceptionOfType(CancellationException.class)
                            .isThrownBy(() -> c.tx(() -> {
                                db.read(CUSTOMER);
                                store.number("SELECT take(" + c.own + ")");
                                c.locked(c.own, () -> db.decrement(c.own));
                                throw new CancellationException();
                            }));
                    assertThat(store.sold(c.own)).isZero();
                    sellElsewhere();
                }),
                works(
                        "savepoint survives the lock",
                        c -> c.tx(() -> {
                            db.read(CUSTOMER);
                            store.jdbc.execute((ConnectionCallback<?>) sql -> {
                                Savepoint point = sql.setSavepoint();
                                c.locked(c.own, () -> db.decrement(c.own));
                                sql.rollback(point);
                                return true;
                            });
                            db.decrement(BOOK);
                        })));
    }

    private Scenario works(String name, Consumer<Caller> call) {
        return new Scenario(name, false, call, () -> store.sold(BOOK));
    }

    private Scenario safe(String name, Consumer<Caller> call) {
        return new Scenario(name, true, call, () -> store.sold(BOOK));
    }

    private void register(Caller c) {
        int buyer = 100 + c.own;
        c.locked(buyer, () -> {
            boolean isNew = db.ordersOf(buyer) == 0;
            c.meet();
            if (isNew) {
                db.order(buyer);
            }
        });
    }

    private int orders() {
        return store.number("SELECT COUNT(*) FROM purchase");
    }

    private void sellElsewhere() {
        CompletableFuture.runAsync(
                        () -> store.jdbc.update("UPDATE stock SET n = n - 1 WHERE id = " + BOOK),
                        Thread::startVirtualThread)
                .join();
    }
}
