package examples.kafka;

import io.coordkit.testkit.internal.KafkaBroker;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;

/** Starts a broker with its data in the given folder, and runs {@link Orders} on it. */
public class OnLocalBroker {
    public static void main(String[] args) throws IOException, InterruptedException, SQLException {
        System.err.println("Starting Kafka ...");
        try (KafkaBroker broker = KafkaBroker.start(Path.of(args[0]))) {
            Orders.main(new String[] {broker.address()});
        }
    }
}
