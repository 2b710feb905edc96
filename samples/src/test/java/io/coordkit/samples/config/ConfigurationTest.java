package io.coordkit.samples.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.samples.service.StartupException;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.FreePort;
import io.coordkit.testkit.server.Servers;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Tag("extended")
class ConfigurationTest {
    private static final Duration MAX_WAIT = Duration.ofSeconds(60);

    private static String address;
    private static Client etcd;

    @TempDir
    private Path directory = Path.of("unset");

    /** A program with four options. */
    @Command(name = "shop")
    private static final class Shop {
        @Option(names = "--port")
        private int port = 1;

        @Option(names = "--host")
        private String host = "default";

        @Option(names = "--color")
        private String color = "default";

        @Option(names = "--size")
        private String size = "default";
    }

    @BeforeAll
    static void connect() {
        address = "etcd://" + Servers.shared().etcd().address();
        etcd = Client.builder().endpoints(address.replace("etcd:", "http:")).build();
    }

    @AfterAll
    static void disconnect() {
        etcd.close();
    }

    private static void put(String key, String value) {
        etcd.getKVClient().put(bytes(key), bytes(value)).join();
    }

    private static void delete(String key) {
        etcd.getKVClient().delete(bytes(key)).join();
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }

    @Test
    void earlierSource_wins() throws Exception {
        Path file = Files.writeString(directory.resolve("shop.properties"), "host=file\ncolor=file\nport=3\n");
        for (String name : List.of("port", "host", "color", "size")) {
            put("coordkit/shop/" + name, name.equals("port") ? "4" : "etcd");
        }
        Shop shop = new Shop();
        CommandLine cli = new CommandLine(shop);
        Map<String, String> environment = Map.of(
                "COORDKIT_SHOP_PORT",
                "2",
                "COORDKIT_SHOP_HOST",
                "environment",
                "COORDKIT_SHOP_SIZE",
                "tcp://10.0.0.7:7001", // set by Kubernetes
                "COORDKIT_SHOP_CONFIG",
                file.toString());
        String[] arguments = {"--port", "5", "--config-etcd", address};

        try (Configuration configuration = Configuration.of(cli.getCommandSpec(), environment, arguments)) {
            cli.parseArgs(arguments);
            assertThat(List.of(shop.port, shop.host, shop.color, shop.size))
                    .containsExactly(5, "environment", "file", "etcd");
            assertThat(configuration.explain("--host is wrong, --port too"))
                    .endsWith("too (--host comes from environment variable COORDKIT_SHOP_HOST)");
            assertThat(configuration.explain("--size")).endsWith("(--size comes from etcd key coordkit/shop/size)");
        }
    }

    @Test
    void changeInEtcd_isPassedOn_unlessAnEarlierSourceWins() {
        CommandLine cli = new CommandLine(new Shop());
        List<String> seen = new CopyOnWriteArrayList<>();
        delete("coordkit/shop/size");
        String[] arguments = {"--color=red", "--config-etcd=" + address};
        try (Configuration configuration = Configuration.of(cli.getCommandSpec(), Map.of(), arguments)) {
            configuration.follow("--color", value -> seen.add("color"));
            configuration.follow("--size", value -> {
                seen.add(value.orElse("none"));
                if (value.equals(Optional.of("malformed"))) {
                    throw new IllegalArgumentException("was malformed");
                }
            });
            for (String value : List.of("L", "malformed", "M")) {
                put("coordkit/shop/color", value);
                put("coordkit/shop/size", value);
                Patiently.await("the value " + value, MAX_WAIT, () -> seen.contains(value));
            }
            delete("coordkit/shop/size");
            Patiently.await("the default", MAX_WAIT, () -> seen.contains("none"));
            assertThat(seen).containsExactly("L", "malformed", "M", "none");
        }
    }

    @Test
    void unreachableOrMalformedEtcd_isRefused() {
        String nowhere = "etcd://127.0.0.1:" + FreePort.find();
        assertRefused(nowhere, "--config-etcd", nowhere, "does not answer");
        assertRefused("127.0.0.1:2379", "--config-etcd must look like etcd://HOST:PORT");
        assertThatThrownBy(() -> Configuration.of(
                        new CommandLine(new Shop()).getCommandSpec(),
                        Map.of(),
                        "--config-etcd=etcd://ann:hunter2@127.0.0.1:2379"))
                .hasMessageContaining("without a user")
                .hasMessageNotContaining("hunter2");
    }

    private static void assertRefused(String uri, String... words) {
        CommandLine cli = new CommandLine(new Shop());
        assertThatThrownBy(() -> Configuration.of(cli.getCommandSpec(), Map.of(), "--config-etcd", uri))
                .isInstanceOf(StartupException.class)
                .hasMessageContainingAll(words);
    }

    @Test
    void help_describesTheSources_andReadsNone() {
        CommandLine cli = new CommandLine(new Shop());
        String[] arguments = {"--help", "--config", directory.resolve("missing").toString()};
        try (Configuration configuration = Configuration.of(cli.getCommandSpec(), Map.of(), arguments)) {
            assertThat(configuration.explain(cli.getUsageMessage()).replaceAll("\\s+", " "))
                    .contains("COORDKIT_SHOP_NAME", "coordkit/shop/NAME", "wins over");
        }
    }
}
