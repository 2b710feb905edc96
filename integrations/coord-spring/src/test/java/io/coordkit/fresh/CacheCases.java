package io.coordkit.fresh;

import static io.coordkit.fresh.Caller.BOOK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.fresh.Rows.Address;
import io.coordkit.fresh.Rows.CachedCart;
import io.coordkit.fresh.Rows.Cart;
import io.coordkit.fresh.Rows.Line;
import io.coordkit.fresh.Rows.Stock;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.txn.Tcc;
import jakarta.persistence.LockModeType;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.ibatis.annotations.CacheNamespace;
import org.apache.ibatis.annotations.One;
import org.apache.ibatis.annotations.Result;
import org.apache.ibatis.annotations.Select;
import org.hibernate.SessionFactory;
import org.hibernate.stat.Statistics;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.springframework.dao.OptimisticLockingFailureException;

/** The caches of Hibernate and MyBatis serve nothing older than a lock. */
abstract class CacheCases extends JpaCases {
    @CacheNamespace
    interface CachedMapper {
        @Select("SELECT total FROM cart WHERE id = #{id}")
        Integer total(int id);

        @Select("SELECT id FROM cart WHERE id = #{id}")
        @Result(property = "total", column = "id", javaType = Integer.class, one = @One(select = "total"))
        Map<String, Integer> nested(int id);
    }

    CacheCases(Store store, boolean isPostgreSql) {
        super(store, isPostgreSql);
    }

    @Test
    void collectionsAndEmbeddables_inVariables_areReloadedInPlace() {
        tx(() -> {
            Cart cart = entities.find(Cart.class, 1);
            List<Line> lines = cart.lines;
            Set<String> tags = cart.tags;
            Address address = cart.address;
            assertThat(lines.size() + tags.size()).isOne();
            store.elsewhere.batchUpdate(
                    "DELETE FROM line",
                    "INSERT INTO line VALUES (2, 1), (3, 1)",
                    "INSERT INTO tag VALUES (1, 'gift')",
                    "UPDATE cart SET door = 4");

            locked(() -> {
                assertThat(lines).extracting(line -> line.id).containsExactlyInAnyOrder(2, 3);
                assertThat(tags).containsExactly("gift");
                assertThat(address.door).isEqualTo(4);
                lines.removeIf(line -> line.id == 2);
                lines.add(new Line(4, cart));
                tags.add("fast");
                address.floor = 7;
            });
        });

        assertThat(store.jdbc.queryForList("SELECT id FROM line", Integer.class))
                .containsExactlyInAnyOrder(3, 4);
        assertThat(store.jdbc.queryForList("SELECT word FROM tag", String.class))
                .containsExactlyInAnyOrder("gift", "fast");
        assertThat(store.number("SELECT 10 * floor_no + door FROM cart WHERE id = 1"))
                .isEqualTo(74);
    }

    @Test
    void manyEntities_areComparedInBatches() {
        store.jdbc.update(IntStream.range(10, 610)
                .mapToObj(id -> "(" + id + ")")
                .collect(Collectors.joining(",", "INSERT INTO cart (id) VALUES ", "")));
        Statistics statistics =
                entities.getEntityManagerFactory().unwrap(SessionFactory.class).getStatistics();
        tx(() -> {
            entities.createQuery("from Cart c left join fetch c.tags", Cart.class)
                    .getResultList();
            store.elsewhere.update("UPDATE cart SET total = 5 WHERE id = 600");
            long before = statistics.getPrepareStatementCount();

            locked(() -> assertThat(entities.find(Cart.class, 600).total).isEqualTo(5));

            assertThat(statistics.getPrepareStatementCount() - before).isBetween(3L, 5L);
        });
    }

    @Test
    void unsavedChange_stays_andTheOtherPropertiesAreReloaded() {
        tx(() -> {
            Cart cart = entities.find(Cart.class, 1);
            cart.address.door = 3;
            store.elsewhere.update("UPDATE cart SET total = 5");
            locked(() -> entities.find(Cart.class, 1).total++);
        });

        assertThat(store.number("SELECT 10 * total + door FROM cart WHERE id = 1"))
                .isEqualTo(63);
    }

    @Test
    void unsavedChange_ofAPropertyThatTheRowHasChanged_isNotWritten() {
        assertThatThrownBy(() -> tx(() -> {
                    Stock book = entities.find(Stock.class, BOOK);
                    book.n--;
                    store.elsewhere.update("UPDATE stock SET n = 5");
                    locked(() -> book.n--);
                }))
                .isInstanceOf(OptimisticLockingFailureException.class)
                .hasMessageContainingAll("Stock", "row:9");
    }

    @Test
    void deletedRow_isNotFound_andAChangeOfItsEntityFails() {
        assertThatThrownBy(() -> tx(() -> {
                    entities.find(Stock.class, 1);
                    Stock book = entities.find(Stock.class, BOOK);
                    store.elsewhere.update("DELETE FROM stock");
                    locked(() -> {
                        assertThat(entities.find(Stock.class, 1)).isNull();
                        book.n--;
                    });
                }))
                .isInstanceOf(OptimisticLockingFailureException.class);
    }

    @Test
    void holdOfAcquireAsync_reloadsToo() {
        tx(() -> {
            Stock book = entities.find(Stock.class, BOOK);
            store.elsewhere.update("UPDATE stock SET n = 5");
            var mutex = store.beans.getBean(LockClient.class).mutex("async");
            try (Hold _ = mutex.acquireAsync(Duration.ofMinutes(1)).join()) {
                assertThat(book.n).isEqualTo(5);
            }
        });
    }

    @Test
    void lockInLocalWork_afterARead_isGranted_andLosesNothing() throws InterruptedException {
        var outcome = store.beans
                .getBean(Tcc.class)
                .begin(UUID.randomUUID().toString())
                .run(tx -> true, (connection, value) -> {
                    Stock book = entities.find(Stock.class, BOOK);
                    locked(() -> book.n--);
                });

        assertThat(outcome.orElseThrow()).isTrue();
        assertThat(store.sold(BOOK)).isOne();
    }

    @Test
    void oldSnapshot_letsUnchangedRowsBeWritten() {
        afterWrite(() -> {
            Cart cart = entities.find(Cart.class, 1);
            assertThat(cart.lines.size() + cart.tags.size()).isOne();
            locked(() -> cart.total++);
            cart.lines.add(new Line(2, cart));
            cart.tags.add("gift");
        });

        assertThat(store.number("SELECT COUNT(*) FROM line") + store.number("SELECT COUNT(*) FROM tag"))
                .isEqualTo(3);
    }

    @Test
    void oldSnapshot_rejectsTheWriteOfAChangedCollection() {
        Assumptions.assumingThat(
                !isPostgreSql,
                () -> // its locking reads do not see new rows either
                assertThatThrownBy(() -> afterWrite(() -> {
                            Cart cart = entities.find(Cart.class, 1);
                            assertThat(cart.lines).hasSize(1);
                            store.elsewhere.update("INSERT INTO line VALUES (2, 1)");
                            locked(() -> cart.lines.add(new Line(3, cart)));
                        }))
                        .isInstanceOf(OptimisticLockingFailureException.class)
                        .hasMessageContaining("READ_COMMITTED"));
    }

    @Test
    void oldSnapshot_rejectsFind_untilTheEntityIsRefreshed() {
        afterWrite(() -> {
            Stock book = entities.find(Stock.class, BOOK);
            locked(() -> {});
            assertThat(entities.find(Stock.class, BOOK)).isSameAs(book);
            if (!isPostgreSql) {
                store.locked(Store.Api.LOCK_CLIENT, 1, () -> {
                    entities.refresh(book, LockModeType.PESSIMISTIC_WRITE);
                    assertThat(entities.find(Stock.class, BOOK)).isSameAs(book);
                });
            }
        });
        assertThatThrownBy(() -> afterWrite(() -> {
                    entities.find(Stock.class, BOOK);
                    locked(() -> entities.find(Stock.class, BOOK));
                }))
                .hasMessageContainingAll("Stock", "row:9", "READ_COMMITTED");
    }

    @Test
    void secondLevelCacheOfHibernate_isBypassed_forEntities() {
        assertBypassed(() -> entities.find(CachedCart.class, 1).total, "UPDATE cart SET total = 1");
    }

    @Test
    void secondLevelCacheOfHibernate_isBypassed_forCollections() {
        assertBypassed(
                () -> entities.createQuery("from CachedCart where id = 1", CachedCart.class)
                        .getSingleResult()
                        .tags
                        .size(),
                "INSERT INTO tag VALUES (1, 'gift')");
    }

    @Test
    void queryCacheOfHibernate_isBypassed() {
        assertBypassed(
                () -> entities.createQuery("select total from Cart where id = 1", Integer.class)
                        .setHint("org.hibernate.cacheable", true)
                        .getSingleResult(),
                "UPDATE cart SET total = 1");
    }

    @Test
    void secondLevelCacheOfMyBatis_isBypassed_alsoInNestedQueries() {
        store.myBatis.getConfiguration().addMapper(CachedMapper.class);
        CachedMapper mapper = store.myBatis.getMapper(CachedMapper.class);
        assertBypassed(() -> mapper.total(1), "UPDATE cart SET total = 1 WHERE id = 1");
        assertBypassed(() -> mapper.nested(2).getOrDefault("total", -1), "UPDATE cart SET total = 1");
    }

    /** The change turns the answer from 0 into 1. The transaction begins after the lock. */
    private void assertBypassed(IntSupplier read, String change) {
        tx(() -> assertThat(read.getAsInt()).isZero());
        store.elsewhere.update(change);

        tx(() -> assertThat(read.getAsInt()).as("without a lock").isZero());
        locked(() -> tx(() -> assertThat(read.getAsInt()).as("under the lock").isOne()));
    }
}
