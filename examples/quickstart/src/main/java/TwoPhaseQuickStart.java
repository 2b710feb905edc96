import io.coordkit.Coordkit;
import org.jdbi.v3.core.Jdbi;
import org.postgresql.ds.PGSimpleDataSource;

public class TwoPhaseQuickStart {
    static final String NORTH = "jdbc:postgresql://localhost:5433/postgres?user=postgres&password=secret";
    static final String SOUTH = "jdbc:postgresql://localhost:5434/postgres?user=postgres&password=secret";

    public static void main(String[] args) throws InterruptedException {
        for (String url : new String[] {NORTH, SOUTH}) {
            Jdbi.create(url).useHandle(db -> db.execute("CREATE TABLE IF NOT EXISTS account AS SELECT 100 balance"));
        }
        PGSimpleDataSource log = new PGSimpleDataSource(); // for the transaction log; in an application, your pool
        log.setUrl(NORTH);
        try (Coordkit kit = Coordkit.on(log)
                .set("coordkit.two-phase.databases.north.jdbc-url", NORTH)
                .set("coordkit.two-phase.databases.south.jdbc-url", SOUTH)
                .open()) {
            System.out.println(kit.twoPhase().begin("transfer-1").run(tx -> {
                tx.connection("north").createStatement().execute("UPDATE account SET balance = balance - 70");
                tx.connection("south").createStatement().execute("UPDATE account SET balance = balance + 70");
                return "moved 70";
            }));
        }
        System.out.println("North has " + balance(NORTH) + ", south has " + balance(SOUTH));
    }

    static int balance(String url) {
        return Jdbi.create(url).withHandle(db -> db.select("SELECT balance FROM account").mapTo(int.class).one());
    }
}
