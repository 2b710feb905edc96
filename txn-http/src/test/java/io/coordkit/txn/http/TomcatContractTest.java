package io.coordkit.txn.http;

import java.net.URI;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The same behind a servlet. Calls are asynchronous requests, and outcome queries are not. */
@Tag("slow")
@Tag("platform")
class TomcatContractTest extends JdkServerContractTest {
    private static EmbeddedTomcat tomcat;
    private int mounted;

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
        return tomcat.mount(handler, mounted++ > 0);
    }
}
