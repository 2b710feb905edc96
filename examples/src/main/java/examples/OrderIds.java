package examples;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.id.IdText;
import java.util.Properties;

/** Issues small ascending IDs, and IDs that are ordered by time. The optional argument is a JDBC URL. */
public class OrderIds {

    public static void main(String[] args) {
        String database = args.length == 0 ? "jdbc:h2:mem:ids;DB_CLOSE_DELAY=-1;WRITE_DELAY=0" : args[0];
        Properties settings = new Properties();
        settings.setProperty("coordkit.ids.order.type", "segment");
        settings.setProperty("coordkit.ids.order.store", database);
        settings.setProperty("coordkit.ids.event.type", "snowflake");
        settings.setProperty("coordkit.ids.event.worker-store", database);
        settings.setProperty("coordkit.ids.event.window", "2s"); // the very first start waits this long
        try (Coordkit kit = Coordkit.open(CoordkitConfig.fromProperties(settings))) {
            IdText text = IdText.crockford32().withPrefix("evt_").withCheckDigit();
            for (int i = 0; i < 3; i++) {
                long order = kit.ids("order").next();
                long event = kit.ids("event").next();
                System.out.println("Order " + order + ", event " + event + ", shown as " + text.encode(event));
            }
        }
    }
}
