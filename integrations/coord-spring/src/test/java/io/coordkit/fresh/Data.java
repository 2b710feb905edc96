package io.coordkit.fresh;

import io.coordkit.fresh.Rows.Purchase;
import io.coordkit.fresh.Rows.Stock;
import io.coordkit.fresh.Rows.Versioned;
import jakarta.persistence.EntityManager;
import jakarta.persistence.LockModeType;
import java.util.Objects;
import org.apache.ibatis.annotations.Insert;
import org.apache.ibatis.annotations.Options;
import org.apache.ibatis.annotations.Param;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.annotations.Update;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.core.JdbcTemplate;

/** The same repository with three libraries. */
interface Data {
    String READ = "SELECT n FROM stock WHERE id = ";
    String NESTED = "SELECT (SELECT n FROM stock WHERE id = ";
    String ORDERS = "SELECT COUNT(*) FROM purchase WHERE buyer = ";

    int read(int id);

    /** Reads by a subquery, and uses no cache. */
    int readNested(int id);

    void set(int id, int n);

    void decrement(int id);

    void order(int buyer);

    int ordersOf(int buyer);

    void sellForUpdate(int id);

    /** Returns the write, which fails if the version has changed. */
    Runnable readVersioned(int id);

    /** Reads now, and returns the sale. */
    default Runnable prepare(int id) {
        read(id);
        return () -> sell(id);
    }

    default void sell(int id) {
        set(id, read(id) - 1);
    }

    private static void expectOne(int rows) {
        if (rows != 1) {
            throw new OptimisticLockingFailureException("The row has another version");
        }
    }

    record WithJdbc(JdbcTemplate jdbc) implements Data {
        private int one(String query, int id) {
            return Objects.requireNonNull(jdbc.queryForObject(query, Integer.class, id));
        }

        @Override
        public int read(int id) {
            return one(READ + "?", id);
        }

        @Override
        public int readNested(int id) {
            return one(NESTED + "?)", id);
        }

        @Override
        public void set(int id, int n) {
            jdbc.update("UPDATE stock SET n = ? WHERE id = ?", n, id);
        }

        @Override
        public void decrement(int id) {
            jdbc.update("UPDATE stock SET n = n - 1 WHERE id = ?", id);
        }

        @Override
        public void order(int buyer) {
            jdbc.update("INSERT INTO purchase (buyer) VALUES (?)", buyer);
        }

        @Override
        public int ordersOf(int buyer) {
            return one(ORDERS + "?", buyer);
        }

        @Override
        public void sellForUpdate(int id) {
            set(id, one(READ + "? FOR UPDATE", id) - 1);
        }

        @Override
        public Runnable readVersioned(int id) {
            int version = one("SELECT version FROM stock WHERE id = ?", id);
            int n = read(id);
            return () -> expectOne(jdbc.update(
                    "UPDATE stock SET n = ?, version = version + 1 WHERE id = ? AND version = ?", n - 1, id, version));
        }
    }

    interface WithMyBatis extends Data {
        @Override
        @Select(READ + "#{id}")
        int read(int id);

        @Override
        @Select(NESTED + "#{id})")
        @Options(flushCache = Options.FlushCachePolicy.TRUE)
        int readNested(int id);

        @Override
        @Update("UPDATE stock SET n = #{n} WHERE id = #{id}")
        void set(@Param("id") int id, @Param("n") int n);

        @Override
        @Update("UPDATE stock SET n = n - 1 WHERE id = #{id}")
        void decrement(int id);

        @Override
        @Insert("INSERT INTO purchase (buyer) VALUES (#{buyer})")
        void order(int buyer);

        @Override
        @Select(ORDERS + "#{buyer}")
        int ordersOf(int buyer);

        @Select(READ + "#{id} FOR UPDATE")
        int readForUpdate(int id);

        @Select("SELECT version FROM stock WHERE id = #{id}")
        int version(int id);

        @Update("UPDATE stock SET n = #{n}, version = version + 1 WHERE id = #{id} AND version = #{version}")
        int setIf(@Param("id") int id, @Param("n") int n, @Param("version") int version);

        @Override
        default void sellForUpdate(int id) {
            set(id, readForUpdate(id) - 1);
        }

        @Override
        default Runnable readVersioned(int id) {
            int version = version(id);
            int n = read(id);
            return () -> expectOne(setIf(id, n - 1, version));
        }
    }

    record WithJpa(EntityManager entities) implements Data {
        @Override
        public int read(int id) {
            return entities.find(Stock.class, id).n;
        }

        @Override
        public int readNested(int id) {
            return entities.createQuery("select (select n from Stock where id = " + id + ")", Integer.class)
                    .getSingleResult();
        }

        @Override
        public void set(int id, int n) {
            entities.createQuery("update Stock set n = " + n + " where id = " + id)
                    .executeUpdate();
        }

        @Override
        public void sell(int id) {
            entities.find(Stock.class, id).n--;
        }

        @Override
        public void decrement(int id) {
            entities.createQuery("update Stock set n = n - 1 where id = " + id).executeUpdate();
        }

        @Override
        public void order(int buyer) {
            Purchase order = new Purchase();
            order.buyer = buyer;
            entities.persist(order);
        }

        @Override
        public int ordersOf(int buyer) {
            return entities.createQuery("from Purchase where buyer = " + buyer, Purchase.class)
                    .getResultList()
                    .size();
        }

        @Override
        public void sellForUpdate(int id) {
            entities.find(Stock.class, id, LockModeType.PESSIMISTIC_WRITE).n--;
        }

        @Override
        public Runnable readVersioned(int id) {
            Versioned row = entities.find(Versioned.class, id);
            int n = row.n;
            return () -> row.n = n - 1;
        }

        @Override
        public Runnable prepare(int id) {
            Stock row = entities.find(Stock.class, id);
            return () -> row.n--;
        }
    }
}
