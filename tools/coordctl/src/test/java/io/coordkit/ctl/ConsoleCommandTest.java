package io.coordkit.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.server.Servers;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class ConsoleCommandTest {
    private final HttpClient client = HttpClient.newHttpClient();

    private String get(URI console, String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(console.resolve("api/" + path))
                .header("X-Coordkit-Token", console.getFragment().replace("token=", ""))
                .build();
        return client.send(request, BodyHandlers.ofString()).body();
    }

    @Test
    void console_namesTheApplicationAndItsStores_andCountsWhileTheApplicationIsDown(@TempDir Path folder)
            throws Exception {
        String url = Servers.shared().postgreSql().createDatabase("console_command");
        try (SagaShop shop = new SagaShop(url)) {
            shop.stuck(shop.checkout, "a", "pay");
        }
        Path file = Files.writeString(
                folder.resolve("shop.properties"),
                "spring.application.name=app\ncoordkit.name=web-shop\ncoordkit.sagas.database=" + url);

        try (CtlProcess process = CtlProcess.start(folder, Map.of(), "console", "--config", file.toString())) {
            URI console = URI.create(process.awaitLine());
            assertThat(get(console, "console")).contains("\"application\":\"web-shop\"", "Served by coordctl");
            assertThat(get(console, "stores"))
                    .contains(url.split("\\?", 2)[0], "public.coordkit_saga")
                    .doesNotContain("password");
            assertThat(get(console, "attention?section=sagas")).contains("step 'pay' has failed", "\"count\":\"1\"");
        }
    }
}
