package io.coordkit.console.internal.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.console.CoordConsole;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.UUID;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;

class LaterPartsTest {

    @Test
    void theConsole_opensNoPart_andShowsOneThatOpensLater() throws Exception {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0");
        try (Coordkit kit = Coordkit.on(database).name("billing-north").open();
                CoordConsole console = CoordConsole.start(kit, 0)) {
            assertThat(get(console, "console")).contains("\"sections\"").doesNotContain("Messages");

            assertThat(get(console, "console")).contains("\"application\":\"billing-north\"");
            kit.outbox();

            assertThat(get(console, "console")).contains("Messages").doesNotContain("Sagas");
            assertThat(get(console, "stores")).contains("coordkit_outbox");
        }
    }

    private static String get(CoordConsole console, String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(console.uri().resolve("/api/" + path))
                .header("X-Coordkit-Token", console.uri().getFragment().substring("token=".length()))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
