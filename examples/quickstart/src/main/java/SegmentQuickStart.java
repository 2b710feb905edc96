import com.mysql.cj.jdbc.MysqlDataSource;
import io.coordkit.Coordkit;

public class SegmentQuickStart {
    public static void main(String[] args) {
        MysqlDataSource database = new MysqlDataSource(); // in an application, your pool
        database.setUrl("jdbc:mysql://localhost:3306/shop?user=root&password=secret");
        try (Coordkit kit = Coordkit.on(database).open()) {
            for (int i = 0; i < 3; i++) {
                System.out.println("Order " + kit.ids("order").next());
            }
        }
    }
}
