package io.coordkit.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.coordkit.testkit.TestSize;
import io.coordkit.testkit.server.CoordkitServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.springframework.boot.SpringBootVersion;

/** Runs all {@link Rules} for each place, stack and database, and prints the matrix. The six places run at the same time. */
@Tag("one-boot")
@Tag("extended")
@CoordkitServers
class RunnerContractTest {
    /** The results of the rules, by the beginning of their line. */
    private final Map<String, List<String>> matrix = new LinkedHashMap<>();

    private final Set<String> rules = new LinkedHashSet<>();
    private @Nullable Shop open;

    @FunctionalInterface
    private interface ClosingRule {
        void check(Cell cell, CountDownLatch arrived, CompletableFuture<?> closed) throws SQLException;
    }

    @TestFactory
    Stream<DynamicTest> contract() {
        return Stream.of(Server.values()).flatMap(server -> stacks(server).flatMap(stack -> tests(stack, server)));
    }

    /**
     * This test runs with both versions of Spring Boot, which divide the matrix. Each stack runs on one database with Spring Boot 3, and on
     * the other one with Spring Boot 4. At full size, everything runs.
     */
    private static Stream<Stack> stacks(Server server) {
        boolean isBoot3 = SpringBootVersion.getVersion().startsWith("3.");
        int first = isBoot3 == (server == Server.POSTGRESQL) ? 0 : 1;
        Stream<Stack> others = TestSize.everyNth(2, first, List.of(Stack.values())).stream()
                .filter(stack -> TestSize.isFull() || !stack.hasJta());
        boolean addsJta = !TestSize.isFull() && isBoot3 == (server == Server.MARIADB);
        return addsJta ? Stream.concat(others, Stream.of(Stack.JTA)) : others;
    }

    /** The rules share two applications, because two rules close theirs. */
    private Stream<DynamicTest> tests(Stack stack, Server server) {
        Supplier<Shop> usual = () -> new Shop(stack, server);
        Supplier<Shop> withShortTimeouts =
                () -> new Shop(stack, server, server.create(), server.socketTimeout(Rules.LIMIT), Map.of());
        String of = " " + stack + " " + server;
        return Stream.of(
                test("U1_firstCall" + of, usual, Rules::firstCall),
                test("U2_changeWithoutSave" + of, usual, Rules::changeWithoutSave),
                test("U3_listeners" + of, usual, Rules::listeners),
                test("U4_caughtDeadlock" + of, usual, Rules::caughtDeadlock),
                test("U5_caughtSqlError" + of, usual, Rules::caughtSqlError),
                test("U6_rollbackOnly" + of, usual, Rules::rollbackOnly),
                test("U7_foreignTransaction" + of, usual, Rules::foreignTransaction),
                test("U8_commitsAndEscapes" + of, usual, Rules::commitsAndEscapes),
                closing("U9_shutdown" + of, usual, Rules::shutdown),
                test("U10_slowStatement" + of, withShortTimeouts, Rules::slowStatement),
                closing("U11_lateAfterShutdown" + of, withShortTimeouts, Rules::lateAfterShutdown));
    }

    private Shop shop(Supplier<Shop> opener) {
        if (open == null) {
            open = opener.get();
        }
        return open;
    }

    private DynamicTest test(String name, Supplier<Shop> opener, ThrowingConsumer<Cell> rule) {
        return DynamicTest.dynamicTest(name, () -> check(name, shop(opener), rule));
    }

    private DynamicTest closing(String name, Supplier<Shop> opener, ClosingRule rule) {
        return DynamicTest.dynamicTest(name, () -> {
            Shop shop = shop(opener);
            open = null;
            CountDownLatch arrived = new CountDownLatch(Place.values().length);
            CompletableFuture<?> closed = Cell.async(() -> {
                try (shop) {
                    assertThat(arrived.await(1, TimeUnit.MINUTES))
                            .as("all places run")
                            .isTrue();
                }
            });
            check(name, shop, cell -> rule.check(cell, arrived, closed));
        });
    }

    private void check(String name, Shop shop, ThrowingConsumer<Cell> rule) {
        rules.add(name.substring(0, name.indexOf('_')));
        Map<Place, CompletableFuture<?>> running = new EnumMap<>(Place.class);
        for (Place place : Place.values()) {
            running.put(place, Cell.async(() -> rule.accept(new Cell(shop, place))));
        }
        Map<Place, Throwable> failures = new EnumMap<>(Place.class);
        running.forEach((place, result) -> {
            Throwable failure = catchThrowable(() -> result.get(3, TimeUnit.MINUTES));
            matrix.computeIfAbsent(
                            "%-11s%-13s%-17s".formatted(shop.server, shop.stack, place), line -> new ArrayList<>())
                    .add(failure == null ? "pass" : "FAIL");
            if (failure != null) {
                failures.put(place, failure);
            }
        });
        if (!failures.isEmpty()) {
            throw new AssertionError(
                    name + " fails for " + failures,
                    failures.values().iterator().next());
        }
    }

    @AfterEach
    void print() throws IOException {
        List<String> lines = new ArrayList<>(List.of(line("", rules)));
        matrix.forEach((beginning, results) -> lines.add(line(beginning, results)));
        lines.forEach(System.out::println);
        Files.write(Path.of("target", "runner-matrix.txt"), lines);
    }

    private static String line(String beginning, Collection<String> cells) {
        return "%-41s".formatted(beginning)
                + cells.stream().map("%5s"::formatted).collect(Collectors.joining());
    }
}
