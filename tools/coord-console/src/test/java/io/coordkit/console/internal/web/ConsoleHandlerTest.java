package io.coordkit.console.internal.web;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.console.internal.LiveSections;
import io.coordkit.console.internal.section.LiveParts;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.testkit.Patiently;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ConsoleHandlerTest {
    private static final Map<String, String> HEADERS =
            Map.of("Origin", "http://localhost", "Content-Type", "application/json");

    private static ConsoleResponse send(ConsoleHandler handler, String method, String path, String query, byte[] body) {
        return handler.handle(new ConsoleRequest(
                method,
                path,
                query,
                HEADERS::get,
                new ByteArrayInputStream(body),
                "localhost:80",
                "ada",
                false,
                Map.of()));
    }

    private static String rows(ConsoleHandler handler, String section) {
        return new String(
                send(handler, "GET", "api/rows", "section=" + section, new byte[0])
                        .body(),
                UTF_8);
    }

    /** Both sections have the same name, as those of two lock clients do. */
    @Test
    void storeThatHangs_blocksFewThreads_andNoOtherSection() {
        Parcels hanging = new Parcels("parcels");
        Parcels fine = new Parcels("parcels");
        fine.put("p1", "post", 1, Duration.ZERO);
        CompletableFuture<Boolean> repaired = new CompletableFuture<>();
        hanging.before = repaired::join;
        ConsoleHandler handler = new ConsoleHandler(
                Parcels.OWNER, List.of(hanging, fine), true, Threads.ofOpener(), Duration.ofMillis(20));
        Duration maxWait = Duration.ofMinutes(1);
        try {
            assertThat(rows(handler, "parcels")).contains("did not answer");
            Patiently.await("a refusal", maxWait, () -> rows(handler, "parcels").contains("earlier requests"));
            Patiently.await(
                    "the other section",
                    maxWait,
                    () -> rows(handler, "parcels-2").contains("p1"));
        } finally {
            repaired.complete(true);
        }
        Patiently.await(
                "the repaired store", maxWait, () -> rows(handler, "parcels").contains("\"rows\""));
    }

    @Test
    void data_isInNoAnswer_unlessItIsSwitchedOn() throws Exception {
        try (Shop shop = new Shop()) {
            String id = shop.kit
                    .outbox()
                    .inTransaction(connection ->
                            shop.kit.outbox().send(connection, "nobody", "key", "card 4111".getBytes(UTF_8)));
            ConsoleHandler handler = new ConsoleHandler(
                    Parcels.OWNER, LiveSections.of(LiveParts.of(shop.kit)), false, Threads.ofOpener());
            for (String path : List.of("attention", "rows", "row", "data", "download")) {
                boolean hasData = path.equals("data") || path.equals("download");
                for (boolean maySee : List.of(false, true)) {
                    ConsoleResponse answer = handler.handle(new ConsoleRequest(
                            "GET",
                            "api/" + path,
                            "section=messages&name=message&key=" + id,
                            HEADERS::get,
                            InputStream.nullInputStream(),
                            "localhost:80",
                            "ada",
                            maySee,
                            Map.of()));
                    assertThat(answer.status()).as(path).isEqualTo(hasData && !maySee ? 403 : 200);
                    assertThat(new String(answer.body(), UTF_8).contains("card 4111"))
                            .as(path)
                            .isEqualTo(hasData && maySee);
                }
            }
        }
    }

    @Test
    void damagedRequests_areAnswered_andNeverFailTheServer() {
        ConsoleHandler handler =
                new ConsoleHandler(Parcels.OWNER, List.of(new Parcels("parcels")), false, Threads.ofOpener());
        byte[] whole =
                "{\"action\":\"drop\",\"reason\":\"x\",\"items\":[{\"key\":\"\",\"seen\":\"\"}]}".getBytes(UTF_8);
        Random random = new Random(1);
        for (int round = 0; round < 1_000; round++) {
            byte[] body = whole.clone();
            for (int damage = 0; damage < 2; damage++) {
                body[random.nextInt(body.length)] =
                        random.nextBoolean() ? whole[random.nextInt(whole.length)] : (byte) random.nextInt();
            }
            String query = "section=parcels&x=" + "%=&a1".substring(random.nextInt(5));
            assertThat(send(handler, "POST", "api/act", query, body).status())
                    .as("round %d", round)
                    .isIn(200, 400);
        }
    }
}
