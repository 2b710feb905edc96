package io.coordkit.benchmarks;

import io.coordkit.saga.Sagas;
import io.coordkit.txn.saga.SqlSagas;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.StringJoiner;

/**
 * Fills the tables with sagas that wait for a signal. One of them starts through the API, and the others are copies of
 * its rows. Their IDs lie between those of the transfers, so both use the same pages of the indexes.
 *
 * @param count the number of sagas, at least 2
 */
record WaitingSagas(Database database, Bank bank, long count) {
    private static final String MODEL = "model";

    void write() throws SQLException {
        try (Sagas sagas = SqlSagas.builder(bank.pool()).open()) {
            PaidSaga saga = new PaidSaga(sagas, id -> {});
            saga.start(MODEL);
            saga.awaitWaiting(MODEL);
        }
        copy("coordkit_saga", "id");
        copy("coordkit_saga_wait", "saga_id");
        if (database == Database.POSTGRESQL) {
            bank.execute("CHECKPOINT"); // or the server would write the copies during the turns
        }
    }

    private void copy(String table, String id) throws SQLException {
        boolean isPostgreSql = database == Database.POSTGRESQL;
        bank.execute(
                "CREATE TABLE " + table + "_model AS SELECT * FROM " + table + " WHERE " + id + " = '" + MODEL + "'");
        bank.execute("INSERT INTO " + table + " SELECT " + values(table) + " FROM " + table + "_model, "
                + (isPostgreSql ? "generate_series(2, " + count + ") seq" : "seq_2_to_" + count));
        bank.execute((isPostgreSql ? "VACUUM ANALYZE " : "ANALYZE TABLE ") + table);
    }

    /** The value of each column in the row with the number {@code seq}. */
    private String values(String table) throws SQLException {
        StringJoiner values = new StringJoiner(", ");
        try (Connection connection = bank.pool().getConnection();
                Statement statement = connection.createStatement();
                ResultSet model = statement.executeQuery("SELECT * FROM " + table + "_model")) {
            for (int i = 1; i <= model.getMetaData().getColumnCount(); i++) {
                String column = model.getMetaData().getColumnName(i);
                values.add(
                        switch (column) {
                            case "id", "saga_id" -> "CONCAT('order-', seq, '-waiting')";
                            case "run_id" -> "MD5(CONCAT('run-', seq))";
                            case "started_ms", "due_ms", "until_ms" -> column + " - seq";
                            default -> column;
                        });
            }
        }
        return values.toString();
    }

    /** Checks that all sagas still wait, and that a copy completes after its signal. That adds 1 to a balance. */
    void check() throws InterruptedException, SQLException {
        long waiting = bank.number("SELECT COUNT(*) FROM coordkit_saga WHERE name = 'checkout' AND state = 1");
        if (waiting != count) {
            throw new IllegalStateException(waiting + " of " + count + " sagas wait. The measurement is not valid");
        }
        try (Sagas sagas = SqlSagas.builder(bank.pool()).open()) {
            PaidSaga saga = new PaidSaga(sagas, id -> {});
            String last = "order-" + count + "-waiting";
            sagas.signal(last, PaidSaga.PAID, PaidSaga.PAYMENT);
            saga.awaitEnd(last);
        }
    }
}
