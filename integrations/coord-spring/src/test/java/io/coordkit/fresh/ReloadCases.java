package io.coordkit.fresh;

import static io.coordkit.fresh.Caller.BOOK;
import static jakarta.persistence.LockModeType.OPTIMISTIC;
import static jakarta.persistence.LockModeType.PESSIMISTIC_WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumingThat;

import io.coordkit.fresh.Rows.Cart;
import io.coordkit.fresh.Rows.EagerLine;
import io.coordkit.fresh.Rows.Line;
import io.coordkit.fresh.Rows.Stock;
import io.coordkit.fresh.Rows.StockView;
import io.coordkit.fresh.Rows.Versioned;
import java.util.ArrayList;
import java.util.ConcurrentModificationException;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.transaction.annotation.Propagation;

/** Code under a lock gets no old entity from Hibernate, and a reload breaks no loop. */
abstract class ReloadCases extends JpaCases {
    ReloadCases(Store store, boolean isPostgreSql) {
        super(store, isPostgreSql);
    }

    @Test
    void oldSnapshot_lockingQuery_reloadsItsEntities_andLocksNoOthers() {
        assertReloadedBy(book -> {
            entities.createQuery("from Stock where id = " + BOOK, Stock.class)
                    .setLockMode(PESSIMISTIC_WRITE)
                    .getSingleResult();
            store.elsewhere.queryForList(Data.READ + "1 FOR UPDATE NOWAIT");
        });
    }

    @Test
    void oldSnapshot_lockingFind_reloadsTheEntity() {
        assertReloadedBy(book -> entities.find(Stock.class, BOOK, PESSIMISTIC_WRITE));
    }

    @Test
    void oldSnapshot_lockOfAnEntity_reloadsIt() {
        assertReloadedBy(book -> entities.lock(book, PESSIMISTIC_WRITE));
    }

    @Test
    void oldSnapshot_anyWriteThatRestsOnAnOldEntity_isAConflict_onlyIfItsRowHasChanged() {
        Data jdbc = new Data.WithJdbc(store.jdbc);
        List<Consumer<Stock>> writes = List.of(
                _ -> new Data.WithJpa(entities).decrement(BOOK),
                _ -> store.myBatis.getMapper(Data.WithMyBatis.class).decrement(BOOK),
                _ -> store.jdbc.batchUpdate("UPDATE stock SET n = n - 1 WHERE id = " + BOOK),
                _ -> store.jdbc.update("DELETE FROM stock WHERE id = " + BOOK),
                book -> jdbc.set(BOOK, book.n - 1), // the value that the row has by now
                entities::remove,
                _ -> {
                    entities.clear();
                    jdbc.decrement(BOOK);
                });
        for (Consumer<Stock> write : writes) {
            store.reset();
            assertThatThrownBy(() -> writeAfter(() -> store.elsewhere.update("UPDATE stock SET n = n - 1"), write))
                    .satisfies(e -> assertThat(FreshReadsContract.textOf(e))
                            .containsPattern("(?s)lock 'row:9'.*READ_COMMITTED|could not serialize"));
            assertThat(store.sold(BOOK)).isOne();

            assumingThat(!isPostgreSql, () -> {
                store.reset();
                writeAfter(() -> {}, write);
                assertThat(store.jdbc.queryForList(Data.READ + BOOK, Integer.class))
                        .isSubsetOf(Store.FULL - 1);
            });
        }
    }

    private void writeAfter(Runnable lastHolder, Consumer<Stock> write) {
        afterWrite(() -> {
            Stock book = entities.find(Stock.class, BOOK);
            lastHolder.run();
            locked(() -> write.accept(book));
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"REQUIRES_NEW", "NOT_SUPPORTED"})
    void oldSnapshot_statementOfAnotherTransaction_failsOnlyIfTheRowHasChanged(Propagation propagation) {
        Consumer<Runnable> apart = work ->
                Store.run(store.jpaManager(), settings -> settings.setPropagationBehavior(propagation.value()), work);
        Consumer<Stock> sellTwo = book -> {
            if (book.n >= 2) {
                apart.accept(() -> store.jdbc.update("UPDATE stock SET n = n - 1 WHERE id = ?", BOOK));
                apart.accept(() -> store.jdbc.update("UPDATE stock SET n = n - 1 WHERE id = ?", BOOK));
            }
        };
        store.elsewhere.update("UPDATE stock SET n = 5");

        writeAfter(() -> {}, sellTwo);
        assertThat(store.number(Data.READ + BOOK)).isEqualTo(3);

        assertThatThrownBy(() -> writeAfter(() -> store.elsewhere.update("UPDATE stock SET n = 0"), sellTwo))
                .hasMessageContaining("was loaded before lock");
        assertThat(store.number(Data.READ + BOOK)).isZero();
    }

    @Test
    void oldSnapshot_statement_locksNoRowsOfOtherTables_andAcceptsAnEntityThatIsLoadedAgain() {
        assumingThat(!isPostgreSql, () -> {
            writeAfter(() -> store.elsewhere.update("UPDATE stock SET n = 5"), book -> {
                store.jdbc.update("UPDATE purchase SET buyer = 2");
                store.elsewhere.queryForList(Data.READ + BOOK + " FOR UPDATE NOWAIT");
                entities.refresh(book, PESSIMISTIC_WRITE);
                new Data.WithJpa(entities).set(BOOK, book.n - 1);
            });

            assertThat(store.number(Data.READ + BOOK)).isEqualTo(4);
        });
    }

    /** On PostgreSQL, a locking read uses the snapshot too. */
    private void assertReloadedBy(Consumer<Stock> rowLock) {
        Runnable program = () -> afterWrite(() -> {
            entities.find(Stock.class, 1);
            Stock book = entities.find(Stock.class, BOOK);
            store.elsewhere.update("UPDATE stock SET n = 5");
            locked(() -> {
                rowLock.accept(book);
                assertThat(book.n).isEqualTo(5);
                entities.find(Stock.class, BOOK).n--;
            });
        });

        assumingThat(!isPostgreSql, () -> {
            program.run();
            assertThat(store.number(Data.READ + BOOK)).isEqualTo(4);
        });
    }

    @Test
    void oldSnapshot_lockingFind_reloadsAnEagerAssociation_andAcceptsAnUnchangedCollection() {
        assumingThat(
                !isPostgreSql,
                () -> afterWrite(() -> {
                    EagerLine line = entities.find(EagerLine.class, 1);
                    Cart second = entities.find(Cart.class, 2);
                    assertThat(second.tags).isEmpty();
                    store.elsewhere.update("UPDATE line SET cart_id = 2");
                    locked(() -> {
                        entities.find(EagerLine.class, 1, PESSIMISTIC_WRITE);
                        assertThat(line.cart)
                                .isSameAs(entities.find(Cart.class, 2, PESSIMISTIC_WRITE))
                                .isSameAs(second);
                    });
                }));
    }

    @Test
    void oldSnapshot_lockingFind_rejectsAChangedCollection() {
        assumingThat(
                !isPostgreSql,
                () -> assertThatThrownBy(() -> afterWrite(() -> {
                            assertThat(entities.find(Cart.class, 1).lines).hasSize(1);
                            store.elsewhere.update("INSERT INTO line VALUES (2, 1)");
                            locked(() -> entities.find(Cart.class, 1, PESSIMISTIC_WRITE));
                        }))
                        .hasStackTraceContaining("one of its collections"));
    }

    @Test
    void immutableEntity_andOneWithTheSameVersion_areReloaded() {
        tx(() -> {
            Versioned book = entities.find(Versioned.class, BOOK);
            StockView view = entities.find(StockView.class, BOOK);
            store.elsewhere.update("UPDATE stock SET n = 5");
            locked(() -> assertThat(List.of(book.n, view.n)).containsExactly(5, 5));
        });
    }

    @Test
    void anOptimisticLockMode_locksNoRow_soItsEntityIsReloaded() {
        tx(() -> {
            Versioned book = entities.find(Versioned.class, BOOK, OPTIMISTIC);
            store.elsewhere.update("UPDATE stock SET n = 5");
            locked(() -> assertThat(book.n).isEqualTo(5));
        });
    }

    @Test
    void changedVersion_failsTheLockCall_andARetryInTheSameRequestSucceeds() {
        store.inView(() -> {
            entities.find(Versioned.class, BOOK);
            store.elsewhere.update("UPDATE stock SET n = 5, version = 1");
            Runnable read =
                    () -> assertThat(entities.find(Versioned.class, BOOK).n).isEqualTo(5);

            for (Store.Api api : Store.Api.values()) {
                assertThatThrownBy(() -> store.locked(api, BOOK, read))
                        .isInstanceOf(OptimisticLockingFailureException.class)
                        .hasMessageContainingAll("Versioned", "row:9");
                store.locked(api, BOOK, read);
                store.elsewhere.update("UPDATE stock SET version = version + 1");
            }
        });
    }

    @Test
    void oldSnapshot_rejectsFind_ofAVersionedEntity() {
        assertThatThrownBy(() -> afterWrite(() -> {
                    entities.find(Versioned.class, BOOK);
                    locked(() -> entities.find(Versioned.class, BOOK));
                }))
                .hasMessageContainingAll("Versioned", "row:9", "PESSIMISTIC_WRITE");
    }

    @Test
    void loopThatLocks_goesOnOverItsElements_whileTheCollectionIsReloaded() {
        store.jdbc.batchUpdate("INSERT INTO line VALUES (2, 1)", "INSERT INTO tag VALUES (1, 'a'), (1, 'b')");
        tx(() -> {
            Cart cart = entities.find(Cart.class, 1);
            Iterator<String> tags = cart.tags.iterator();
            List<Integer> visited = new ArrayList<>();
            for (Line line : cart.lines) {
                store.elsewhere.update("INSERT INTO line VALUES (?, 1)", 10 + line.id);
                store.elsewhere.update("INSERT INTO tag VALUES (1, ?)", "new " + line.id);
                store.locked(Store.Api.LOCKED, line.id, () -> visited.add(line.id));
            }

            assertThat(visited).containsExactlyInAnyOrder(1, 2);
            assertThat(tags).toIterable().containsExactlyInAnyOrder("a", "b");
            assertThat(List.of(cart.lines.size(), cart.tags.size())).containsExactly(4, 4);
        });
    }

    @Test
    void removalByAnIterator_fromBeforeTheReload_failsTheFlush() {
        assertThatThrownBy(() -> tx(() -> {
                    Iterator<Line> lines = entities.find(Cart.class, 1).lines.iterator();
                    lines.next();
                    store.elsewhere.update("INSERT INTO line VALUES (2, 1)");
                    locked(lines::remove);
                }))
                .hasStackTraceContaining(ConcurrentModificationException.class.getName())
                .hasStackTraceContaining("Loop over a copy");
    }

    @Test
    void inverseCollection_thatBothHaveChanged_keepsBothChanges() {
        tx(() -> {
            Cart cart = entities.find(Cart.class, 1);
            cart.lines.removeFirst();
            cart.lines.add(new Line(3, cart));
            store.elsewhere.update("INSERT INTO line VALUES (2, 1)");
            locked(() -> assertThat(cart.lines).extracting(line -> line.id).containsExactly(2, 3));
        });

        assertThat(store.jdbc.queryForList("SELECT id FROM line", Integer.class))
                .containsExactlyInAnyOrder(2, 3);
    }
}
