package examples;

import io.coordkit.Coordkit;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.tcc.TccSteps;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcConnectionPool;
import org.jdbi.v3.core.Jdbi;

public class FirstTransaction {
    static final ParticipantType<String, Void> STOCK = ParticipantType.of("stock", Codec.text());
    static final ParticipantType<String, Void> WALLET = ParticipantType.of("wallet", Codec.text());
    static final String MOVE = "UPDATE item SET free = free + ?, held = held + ? WHERE name = ?";
    static final TccSteps<String, Void> TAKE_ONE = TccSteps.of(
            (step, name) -> { // try: reserve one, or refuse
                if (step.handle().execute(MOVE + " AND free > 0", -1, 1, name) == 0) {
                    throw new RefusedException("no " + name + " is left");
                }
                return null;
            },
            (step, name, none) -> step.handle().execute(MOVE, 0, -1, name), // confirm: use it
            (step, name, none) -> step.handle().execute(MOVE, 1, -1, name)); // cancel: give it back

    public static void main(String[] args) throws InterruptedException {
        DataSource database = JdbcConnectionPool.create("jdbc:h2:mem:first;WRITE_DELAY=0", "", "");
        Jdbi sql = Jdbi.create(database);
        sql.useHandle(db -> db.execute("CREATE TABLE item (name VARCHAR(20) PRIMARY KEY, free INT, held INT)"
                + " AS VALUES ('book', 5, 0), ('credit', 1, 0)"));
        try (Coordkit kit = Coordkit.on(database)
                .participant(STOCK, TAKE_ONE)
                .participant(WALLET, TAKE_ONE)
                .open()) {
            for (String order : new String[] {"order-1", "order-2"}) {
                System.out.println(kit.tcc().begin(order).run(tx -> {
                    tx.call(STOCK, "book");
                    tx.call(WALLET, "credit");
                    return "sold";
                }));
            }
        }
        sql.useHandle(db -> db.select("SELECT * FROM item").mapToMap().forEach(System.out::println));
    }
}
