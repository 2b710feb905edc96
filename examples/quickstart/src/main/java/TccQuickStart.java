import com.mysql.cj.jdbc.MysqlDataSource;
import io.coordkit.Coordkit;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.tcc.TccSteps;
import java.util.List;
import org.jdbi.v3.core.Jdbi;

public class TccQuickStart {
    static final ParticipantType<String, Void> STOCK = ParticipantType.of("stock", Codec.text());
    static final String MOVE = "UPDATE shelf SET free = free + ?, held = held + ? WHERE sku = ?";
    static final TccSteps<String, Void> STEPS = TccSteps.of(
            (step, sku) -> { // try: reserve one, or refuse
                if (step.handle().execute(MOVE + " AND free > 0", -1, 1, sku) == 0) {
                    throw new RefusedException("no " + sku + " is left");
                }
                return null;
            },
            (step, sku, none) -> step.handle().execute(MOVE, 0, -1, sku), // confirm: sell it
            (step, sku, none) -> step.handle().execute(MOVE, 1, -1, sku)); // cancel: put it back

    public static void main(String[] args) throws InterruptedException {
        MysqlDataSource database = new MysqlDataSource(); // in an application, your pool
        database.setUrl("jdbc:mysql://localhost:3306/shop?user=root&password=secret"
                + "&sessionVariables=innodb_lock_wait_timeout=3");
        Jdbi sql = Jdbi.create(database);
        sql.useHandle(db -> db.execute("CREATE TABLE IF NOT EXISTS shelf AS SELECT 'book' sku, 3 free, 0 held"));
        try (Coordkit kit = Coordkit.on(database).participant(STOCK, STEPS).open()) {
            for (String gid : List.of("order-1", "order-1", "order-2")) {
                System.out.println(kit.tcc().begin(gid).run(tx -> {
                    tx.call(STOCK, "book");
                    tx.call(STOCK, "book");
                    return "2 books";
                }));
            }
        }
        sql.useHandle(db -> db.select("SELECT * FROM shelf").mapToMap().forEach(System.out::println));
    }
}
