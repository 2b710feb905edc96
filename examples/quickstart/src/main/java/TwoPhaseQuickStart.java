import com.mysql.cj.jdbc.MysqlXADataSource;
import io.coordkit.Coordkit;
import org.jdbi.v3.core.Jdbi;

public class TwoPhaseQuickStart {
    public static void main(String[] args) throws InterruptedException {
        MysqlXADataSource north = bank("jdbc:mysql://localhost:3306/north?user=root&password=secret");
        MysqlXADataSource south = bank("jdbc:mysql://localhost:3306/south?user=root&password=secret");
        try (Coordkit kit = Coordkit.on(north) // for the transaction log; in an application, your pool
                .xaDatabase("north", north)
                .xaDatabase("south", south)
                .open()) {
            System.out.println(kit.twoPhase().begin("transfer-1").run(tx -> {
                tx.connection("north").createStatement().execute("UPDATE account SET balance = balance - 70");
                tx.connection("south").createStatement().execute("UPDATE account SET balance = balance + 70");
                return "moved 70";
            }));
        }
        System.out.println("North has " + balance(north) + ", south has " + balance(south));
    }

    static MysqlXADataSource bank(String url) {
        MysqlXADataSource bank = new MysqlXADataSource();
        bank.setUrl(url + "&createDatabaseIfNotExist=true&connectTimeout=5000&socketTimeout=30000");
        Jdbi.create(bank).useHandle(db -> db.execute("CREATE TABLE IF NOT EXISTS account AS SELECT 100 balance"));
        return bank;
    }

    static int balance(MysqlXADataSource bank) {
        return Jdbi.create(bank).withHandle(db -> db.select("SELECT balance FROM account").mapTo(int.class).one());
    }
}
