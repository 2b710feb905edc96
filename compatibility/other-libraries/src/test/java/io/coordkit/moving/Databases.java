package io.coordkit.moving;

import io.coordkit.testkit.server.Servers;
import java.util.UUID;

/** Creates empty databases, and returns their JDBC URLs. */
final class Databases {
    private Databases() {}

    static String onH2() {
        return Servers.shared().h2().createDatabase(newName());
    }

    static String onMariaDb() {
        return Servers.shared().mariaDb().createDatabase(newName());
    }

    private static String newName() {
        return "moving_" + UUID.randomUUID().toString().replace('-', '_');
    }
}
