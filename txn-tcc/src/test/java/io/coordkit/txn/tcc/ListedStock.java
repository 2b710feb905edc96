package io.coordkit.txn.tcc;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import java.sql.SQLException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.jspecify.annotations.Nullable;

/** Reserves one piece of a product, and writes one row for each confirm. A try returns its gid. Thread-safe. */
public final class ListedStock implements TccListSteps<String, String>, AutoCloseable {
    public static final ParticipantType<String, String> TYPE = ParticipantType.of("stock", Codec.text(), Codec.text());

    public final HikariDataSource pool = new HikariDataSource();

    /** The gids of each list that has begun. */
    public final Queue<List<String>> lists = new ConcurrentLinkedQueue<>();

    /** The gid of each single confirm that has begun. */
    public final Queue<String> alone = new ConcurrentLinkedQueue<>();

    public volatile Try<String, String> afterTry = (step, product) -> null;
    public volatile End<String, String> beforeConfirm = (step, product, result) -> {};
    public volatile ListEnd<String, String> beforeList = list -> {};
    public volatile ListEnd<String, String> afterList = list -> {};

    public ListedStock(String url) {
        pool.setJdbcUrl(url);
        pool.setMinimumIdle(0);
    }

    public ListedStock withTables() {
        execute("CREATE TABLE product (id VARCHAR(20) PRIMARY KEY, reserved INT)");
        execute("CREATE TABLE sale (gid VARCHAR(64), branch VARCHAR(32), result VARCHAR(64))");
        execute("INSERT INTO product VALUES ('book', 0), ('pen', 0)");
        return this;
    }

    public static void change(Handle handle, String product, int pieces) {
        handle.execute("UPDATE product SET reserved = reserved + ? WHERE id = ?", pieces, product);
    }

    @Override
    public String onTry(StepContext step, String product) throws SQLException {
        change(step.handle(), product, 1);
        afterTry.run(step, product);
        return step.gid();
    }

    @Override
    public void onConfirm(StepContext step, String product, @Nullable String result) throws SQLException {
        alone.add(step.gid());
        beforeConfirm.run(step, product, result);
        sell(step.handle(), new ConfirmList.Item<>(step.call(), product, result));
    }

    @Override
    public void onConfirmList(ConfirmList<String, String> list) throws SQLException {
        lists.add(list.items().stream().map(ConfirmList.Item::gid).toList());
        beforeList.run(list);
        list.items().forEach(item -> sell(list.handle(), item));
        afterList.run(list);
    }

    private static void sell(Handle handle, ConfirmList.Item<String, String> item) {
        change(handle, item.request(), -1);
        handle.execute(
                "INSERT INTO sale VALUES (?, ?, ?)", item.gid(), item.call().branch(), item.result());
    }

    @Override
    public void onCancel(StepContext step, String product, @Nullable String result) {
        change(step.handle(), product, -1);
    }

    /** The gids of the committed confirms that have got the result of their own try. */
    public List<String> sold() {
        return texts("SELECT gid FROM sale WHERE gid = result");
    }

    public int reserved() {
        return Integer.parseInt(texts("SELECT SUM(reserved) FROM product").get(0));
    }

    public List<String> texts(String query) {
        return Jdbi.create(pool)
                .withHandle(handle -> handle.select(query).mapTo(String.class).list());
    }

    public void execute(String sql) {
        Jdbi.create(pool).useHandle(handle -> handle.execute(sql));
    }

    @Override
    public void close() {
        pool.close();
    }
}
