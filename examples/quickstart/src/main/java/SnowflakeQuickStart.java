import io.coordkit.Coordkit;
import org.postgresql.ds.PGSimpleDataSource;

public class SnowflakeQuickStart {
    public static void main(String[] args) {
        PGSimpleDataSource database = new PGSimpleDataSource(); // in an application, your pool
        database.setUrl("jdbc:postgresql://localhost:5432/postgres?user=postgres&password=secret");
        System.out.println("Leasing a worker ID. A new one is usable after 10 s.");
        try (Coordkit kit = Coordkit.on(database).set("coordkit.ids.event.type", "snowflake").open()) {
            System.out.println("Event " + kit.ids("event").next());
        }
    }
}
