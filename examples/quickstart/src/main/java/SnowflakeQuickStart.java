import com.mysql.cj.jdbc.MysqlDataSource;
import io.coordkit.Coordkit;

public class SnowflakeQuickStart {
    public static void main(String[] args) {
        MysqlDataSource database = new MysqlDataSource(); // in an application, your pool
        database.setUrl("jdbc:mysql://localhost:3306/shop?user=root&password=secret");
        try (Coordkit kit = Coordkit.on(database).set("coordkit.ids.event.type", "snowflake").open()) {
            System.out.println("Event " + kit.ids("event").next());
        }
    }
}
