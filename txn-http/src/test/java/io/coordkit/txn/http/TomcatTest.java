package io.coordkit.txn.http;

import java.net.URI;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

@Tag("platform")
class TomcatTest extends ServerCases {
    private static EmbeddedTomcat tomcat;

    @BeforeAll
    static void startTomcat(@TempDir Path directory) throws Exception {
        tomcat = new EmbeddedTomcat(directory);
    }

    @AfterAll
    static void stopTomcat() throws Exception {
        tomcat.close();
    }

    @Override
    URI mount(TxnHandler handler) {
        return tomcat.mount(handler, true);
    }
}
