package io.coordkit.samples.checkout;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.samples.inventory.InventoryMain;
import io.coordkit.samples.order.OrderMain;
import io.coordkit.samples.service.DbAccount;
import io.coordkit.samples.service.LockChoice;
import io.coordkit.samples.service.LockStore;
import io.coordkit.samples.service.TxKind;
import io.coordkit.testkit.QuickJvm;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** One of the sample's programs as a process, started as a user would start it. */
final class Launched implements AutoCloseable {
    static final Duration LIMIT = Duration.ofMinutes(4);
    static final Path PRODUCTS = Path.of("data", "products.csv").toAbsolutePath();

    private final Process process;
    private final Path out;
    private final Path err;

    private Launched(Process process, Path out, Path err) {
        this.process = process;
        this.out = out;
        this.err = err;
    }

    static Launched start(Class<?> main, Path directory, String... arguments) {
        List<String> command = QuickJvm.command(
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-Duser.language=tr",
                "-Duser.country=TR",
                "-Duser.timezone=Asia/Karachi",
                main.getName());
        command.addAll(List.of(arguments));
        try {
            Path out = Files.createTempFile(directory, main.getSimpleName(), ".out");
            Path err = Files.createTempFile(directory, main.getSimpleName(), ".err");
            ProcessBuilder builder =
                    new ProcessBuilder(command).redirectOutput(out.toFile()).redirectError(err.toFile());
            builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
            return new Launched(builder.start(), out, err);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts a checkout with the products of the repository. */
    static Launched checkout(Path directory, Path data, Path orders, String... more) {
        return start(
                CheckoutMain.class,
                directory,
                checkoutArguments(data, orders, more).toArray(String[]::new));
    }

    static List<String> checkoutArguments(Path data, Path orders, String... more) {
        List<String> arguments = new ArrayList<>(
                List.of("--products", PRODUCTS.toString(), "--data", data.toString(), "--orders", orders.toString()));
        arguments.addAll(List.of(more));
        return arguments;
    }

    /** Starts only the inventory service, with the products of the repository and its database in the directory. */
    static Launched inventory(Path directory, RedisProcess redis) {
        return start(
                InventoryMain.class,
                directory,
                "--port",
                "0",
                "--db-file",
                directory.resolve("inventory").toString(),
                "--redis",
                redis.url(),
                "--lock-ttl=PT1M", // a busy machine may delay renewals
                "--lock-wait=PT1M",
                "--products",
                PRODUCTS.toString());
    }

    /** Starts only the order service, with its database in the directory. */
    static Launched order(Path directory, RedisProcess redis, int inventoryPort) {
        return start(
                OrderMain.class,
                directory,
                "--port",
                "0",
                "--db-file",
                directory.resolve("order").toString(),
                "--redis",
                redis.url(),
                "--timeout=PT1M",
                "--inventory",
                "127.0.0.1:" + inventoryPort);
    }

    /** Starts both services as a checkout does, with their data in the directory. */
    static EmbeddedServices services(DataDirectory data, LockStore locks) throws InterruptedException {
        return services(data, locks, false);
    }

    static EmbeddedServices services(DataDirectory data, LockStore locks, boolean console) throws InterruptedException {
        return EmbeddedServices.start(
                data,
                PRODUCTS,
                LockChoice.of(locks, null, null),
                EmbeddedDatabases.of(new DbAccount(), null, null),
                new InventoryFleet(1, Optional.empty()),
                TxKind.TCC,
                List.of(),
                RunLength.SHORT,
                console);
    }

    int exit() throws InterruptedException {
        assertThat(process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS))
                .as("the process ended; its output so far:%n%s%n%s", out(), err())
                .isTrue();
        return process.exitValue();
    }

    /** Expects exit code 0 and a balanced ledger. Returns the output. */
    List<String> assertBalanced() throws InterruptedException {
        int exit = exit();
        List<String> lines = out();
        assertThat(exit).as("%s%n%s", String.join("\n", lines), err()).isZero();
        assertThat(lines.get(lines.size() - 1)).startsWith("Ledger balanced: ");
        return lines;
    }

    /** Expects exit code 2 and a single line with these words on standard error, without a stack trace. */
    void assertRefused(String... words) throws InterruptedException {
        int exit = exit();
        assertThat(err()).as("standard error; exit %d; output %s", exit, out()).hasSize(1);
        assertThat(err().get(0)).contains(words);
        assertThat(out()).as("no stack trace").noneMatch(line -> line.startsWith("\tat "));
        assertThat(exit).isEqualTo(2);
    }

    List<String> out() {
        return lines(out);
    }

    List<String> err() {
        return lines(err);
    }

    static List<String> lines(Path file) {
        try {
            return Files.exists(file) ? Files.readAllLines(file) : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits for the service to print its port. */
    int port() throws InterruptedException {
        String words = "listening on 127.0.0.1:";
        await(() -> !process.isAlive() || out().stream().anyMatch(line -> line.startsWith(words)));
        return out().stream()
                .filter(line -> line.startsWith(words))
                .map(line -> Integer.parseInt(line.substring(words.length())))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no port; " + out() + err()));
    }

    boolean isAlive() {
        return process.isAlive();
    }

    void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    static void await(BooleanSupplier condition) throws InterruptedException {
        Deadline deadline = new Deadline(LIMIT, System::nanoTime);
        while (!condition.getAsBoolean()) {
            assertThat(deadline.hasPassed()).as("waited in vain for %s", LIMIT).isFalse();
            deadline.pause();
        }
    }

    /** Ends the process with SIGTERM and waits for its end. */
    void stop() throws InterruptedException {
        process.destroy();
        exit();
    }

    @Override
    public void close() {
        process.destroy();
        try {
            if (!process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)) {
                kill();
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}
