import io.coordkit.Coordkit;
import org.postgresql.ds.PGSimpleDataSource;

public class SegmentQuickStart {
    public static void main(String[] args) {
        PGSimpleDataSource database = new PGSimpleDataSource(); // in an application, your pool
        database.setUrl("jdbc:postgresql://localhost:5432/postgres?user=postgres&password=secret");
        try (Coordkit kit = Coordkit.on(database).open()) {
            for (int i = 0; i < 3; i++) {
                System.out.println("Order " + kit.ids("order").next());
            }
        }
    }
}
