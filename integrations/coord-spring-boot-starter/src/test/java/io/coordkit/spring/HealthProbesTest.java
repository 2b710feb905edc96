package io.coordkit.spring;

import static io.coordkit.spring.PartsHealthTest.awaitTexts;
import static io.coordkit.spring.PartsHealthTest.idsAndTccOn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.id.IdGenerator;
import io.coordkit.id.IdUnavailableException;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.PostgreSqlServer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;

/** Which of the actuator's probes fail during an outage. */
@Tag("slow")
@Tag("one-boot")
@Tag("extended")
class HealthProbesTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final HttpClient client = HttpClient.newHttpClient();

    @EnableAutoConfiguration
    static class Application {}

    private static ConfigurableApplicationContext startOn(String url) {
        return new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.SERVLET)
                .properties(
                        Libraries.only(),
                        "server.address=127.0.0.1",
                        "server.port=0",
                        "management.health.defaults.enabled=false",
                        "management.health.coordkit.enabled=true",
                        "management.endpoint.health.show-details=always",
                        "management.endpoint.health.probes.enabled=true",
                        "management.endpoint.health.group.readiness.include=readinessState,coordkit",
                        "coordkit.locks.uri=" + url,
                        "coordkit.locks.ttl=3s")
                .properties(idsAndTccOn(url))
                .run();
    }

    private HttpResponse<String> get(ApplicationContext application, String group) {
        String port = application.getEnvironment().getProperty("local.server.port");
        URI page = URI.create("http://127.0.0.1:" + port + "/actuator/health" + group);
        return client.sendAsync(HttpRequest.newBuilder(page).build(), HttpResponse.BodyHandlers.ofString())
                .join();
    }

    @Test
    void outage_failsReadinessButNotLiveness_andHealthReturnsWithoutRequests() {
        try (PostgreSqlServer server = PostgreSqlServer.start();
                ConfigurableApplicationContext shop = startOn(server.createDatabase("shop"))) {
            Patiently.await("health", TIMEOUT, () -> get(shop, "").statusCode() == 200);

            server.kill9();
            assertThatThrownBy(shop.getBean("invoiceIds", IdGenerator.class)::next)
                    .isInstanceOf(IdUnavailableException.class);
            awaitTexts(() -> get(shop, "").body(), "Locks: ", "Ids 'order'", "Ids 'invoice", "Coordinator 'checkout/");
            assertThat(get(shop, "/readiness").statusCode()).isEqualTo(503);
            assertThat(get(shop, "/liveness").statusCode()).isEqualTo(200);

            server.restart();
            Patiently.await("readiness", TIMEOUT, () -> get(shop, "/readiness").statusCode() == 200);
        }
    }
}
