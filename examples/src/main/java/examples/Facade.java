package examples;

import io.coordkit.Coordkit;
import io.coordkit.lock.FencedLock;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.tcc.TccSteps;
import io.coordkit.txn.twophase.XaDatabase;
import org.h2.jdbcx.JdbcDataSource;
import org.jdbi.v3.core.Jdbi;

/** A lock, both kinds of ID and both kinds of transaction, through one object. The optional argument is a lock URI. */
public class Facade {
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
        String lockUri = args.length == 0 ? "memory:test" : args[0];
        JdbcDataSource dataSource = database(
                "shop", "item (name VARCHAR(20), free INT, held INT) AS VALUES ('book', 5, 0), ('credit', 1, 0)");
        JdbcDataSource north = database("bank-north", "account (cents INT) AS VALUES 100");
        JdbcDataSource south = database("bank-south", "account (cents INT) AS VALUES 100");
        Coordkit kit = Coordkit.on(dataSource)
                .set("coordkit.locks.uri", lockUri)
                .set("coordkit.ids.event.type", "snowflake")
                .participant(STOCK, TAKE_ONE) // try, confirm and cancel
                .participant(WALLET, TAKE_ONE)
                .xaDatabase("north", north)
                .xaDatabase("south", south)
                .open();
        try (kit) {
            lock(kit);
            long order = kit.ids("order").next(); // segment: 1, 2, 3
            long event = kit.ids("event").next(); // Snowflake: ordered by time
            System.out.println("Order " + order + ", event " + event);
            System.out.println(sell(kit, order));
            System.out.println(transfer(kit));
        }
        print(dataSource, "item");
        print(north, "account");
        print(south, "account");
    }

    private static void lock(Coordkit kit) {
        FencedLock lock = kit.locks().mutex("sku:4711").asReentrantLock();
        lock.lock();
        try {
            System.out.println("Fencing token " + lock.hold().token());
        } finally {
            lock.unlock();
        }
    }

    private static Outcome<String> sell(Coordkit kit, long order) throws InterruptedException {
        Outcome<String> sale = kit.tcc().begin("order-" + order).run(tx -> {
            tx.call(STOCK, "book");
            tx.call(WALLET, "credit");
            return "sold";
        });
        return sale;
    }

    private static Outcome<String> transfer(Coordkit kit) throws InterruptedException {
        Outcome<String> transfer = kit.twoPhase().begin("transfer-1").run(tx -> {
            XaDatabase.jdbi(tx, "north").useHandle(db -> db.execute("UPDATE account SET cents = cents - 70"));
            XaDatabase.jdbi(tx, "south").useHandle(db -> db.execute("UPDATE account SET cents = cents + 70"));
            return "moved";
        });
        return transfer;
    }

    private static JdbcDataSource database(String name, String table) {
        JdbcDataSource database = new JdbcDataSource(); // both a DataSource and an XADataSource
        database.setURL("jdbc:h2:mem:facade-" + name + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0");
        Jdbi.create(database).useHandle(db -> db.execute("CREATE TABLE " + table));
        return database;
    }

    private static void print(JdbcDataSource database, String table) {
        Jdbi.create(database)
                .useHandle(db -> db.select("SELECT * FROM " + table).mapToMap().forEach(System.out::println));
    }
}
