package io.coordkit.product.rolling;

import static io.coordkit.product.fixtures.Bookshop.MAX_WAIT;
import static io.coordkit.product.fixtures.Bookshop.PACKER;
import static io.coordkit.product.fixtures.Bookshop.STOCK;
import static io.coordkit.product.rolling.WarehouseInstance.LEDGER;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.product.fixtures.Bookshop;
import io.coordkit.product.fixtures.Database;
import io.coordkit.product.rolling.WarehouseInstance.Ports;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.samples.service.Lifetime;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.internal.HaProxy;
import io.coordkit.testkit.server.FreePort;
import io.coordkit.txn.Codec;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Three warehouses behind HAProxy are replaced one by one, while a shop orders. The proxy is told nothing. */
@Tag("slow")
@Tag("extended")
@SuppressWarnings("NullAway.Init") // each test deploys its services
class RollingUpdateTest {
    private static final Saga<String> SHIPMENT = Saga.named("shipment", 1, Codec.text())
            .step(SagaStep.<String, String, String>remote("pack", PACKER, (step, book) -> book));

    /** A caller that stays with a closing instance for its 5 s needs at least 6. Pauses only lower the number. */
    private static final int FEW_ATTEMPTS = 4;

    private enum Protocol {
        TCC,
        TWO_PHASE,
        SAGA
    }

    private record SlowStep(CompletableFuture<WarehouseInstance> begunAt, CompletableFuture<Boolean> mayEnd) {}

    private final Lifetime lifetime = new Lifetime();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<String, SlowStep> slowSteps = new ConcurrentHashMap<>();
    private final Queue<String> expected = new ConcurrentLinkedQueue<>();
    private final List<Customer> customers = new ArrayList<>();
    private final List<WarehouseInstance> instances = new ArrayList<>();
    private volatile boolean isOpen = true;

    @TempDir
    private Path folder;

    private Transport transport;
    private String query = "";
    private Bookshop warehouseDb;
    private Coordkit shop;

    @AfterEach
    void closeAll() {
        isOpen = false;
        slowSteps.values().forEach(step -> step.mayEnd().complete(true));
        threads.shutdownNow();
        lifetime.close();
    }

    @ParameterizedTest
    @CsvSource({"GRPC, TCP", "HTTP, TCP"})
    void noOrderAborts(Transport calls, HaProxy.Mode mode) throws Exception {
        update(Database.POSTGRESQL, calls, mode);
    }

    @Tag("variant")
    @ParameterizedTest
    @CsvSource({"POSTGRESQL, GRPC, HTTP2", "POSTGRESQL, HTTP, HTTP", "MARIADB, GRPC, TCP", "MARIADB, HTTP, HTTP"})
    void noOrderAborts_inFurtherSetUps(Database database, Transport calls, HaProxy.Mode mode) throws Exception {
        update(database, calls, mode);
    }

    @Tag("variant")
    @ParameterizedTest
    @CsvSource({"POSTGRESQL", "MARIADB"})
    void noOrderAborts_ifTheShopBalancesItsCalls(Database database) throws Exception {
        query = "?balance=true";
        update(database, Transport.GRPC, HaProxy.Mode.TCP);
    }

    private void update(Database database, Transport calls, HaProxy.Mode mode) throws Exception {
        deploy(database, calls, mode);
        List<WarehouseInstance> old = new ArrayList<>(instances);
        Stream.of(Protocol.values()).map(Customer::new).forEach(customers::add);
        awaitMoreOrders();

        for (Protocol protocol : Protocol.values()) {
            old.remove(replaceDuringSlowStep(protocol));
        }
        for (WarehouseInstance instance : old) {
            instance.close();
            start(instance.ports);
            awaitMoreOrders();
        }

        isOpen = false;
        for (Customer customer : customers) {
            customer.ordering.get(MAX_WAIT.toSeconds(), SECONDS);
        }
        shop.awaitIdle(MAX_WAIT);
        assertThat(warehouseDb.effects()).containsExactlyInAnyOrderElementsOf(expected);
        assertThat(instances).allSatisfy(each -> assertThat(each.mostAttempts).hasValueLessThanOrEqualTo(FEW_ATTEMPTS));
    }

    private void deploy(Database database, Transport calls, HaProxy.Mode mode) throws IOException {
        transport = calls;
        warehouseDb = lifetime.owns(new Bookshop(database));
        List<Ports> ports = Stream.generate(() -> new Ports(FreePort.find(), FreePort.find()))
                .limit(3)
                .toList();
        String kits = balance(mode, ports.stream().map(Ports::kit).toList());
        String ledgers = balance(mode, ports.stream().map(Ports::ledger).toList());
        shop = lifetime.owns(Coordkit.on(lifetime.owns(new Bookshop(Database.POSTGRESQL)).pool)
                .name("shop")
                .participant(STOCK, kits, calls.access())
                .participant(PACKER, kits, calls.access())
                .participant(LEDGER, ledgers, calls.access())
                .saga(SHIPMENT)
                .set("coordkit.tcc.call-timeout", "1m")
                .listen(Transport.address(FreePort.find()), calls.access())
                .open());
        for (Ports each : ports) {
            start(each);
        }
    }

    private String balance(HaProxy.Mode mode, List<Integer> ports) throws IOException {
        return transport.url(lifetime.owns(HaProxy.start(folder, mode, ports)).port()) + query;
    }

    private void start(Ports ports) throws IOException {
        WarehouseInstance instance = lifetime.owns(new WarehouseInstance(ports, this::inStep));
        instances.add(instance.start(transport, warehouseDb.pool.getJdbcUrl(), shop));
    }

    private void inStep(WarehouseInstance instance, String book) {
        SlowStep slow = slowSteps.get(book);
        if (slow != null && slow.begunAt().complete(instance)) {
            slow.mayEnd().join();
        }
    }

    /** Replaces the instance that gets the step, and returns it. */
    private WarehouseInstance replaceDuringSlowStep(Protocol protocol) throws Exception {
        SlowStep slow = new SlowStep(new CompletableFuture<>(), new CompletableFuture<>());
        String book = "slow-" + protocol;
        slowSteps.put(book, slow);
        Future<?> order = threads.submit(() -> order(protocol, book));
        WarehouseInstance instance = slow.begunAt().get(MAX_WAIT.toSeconds(), SECONDS);

        Future<?> closing = threads.submit(instance::close);
        int port = protocol == Protocol.TWO_PHASE ? instance.ports.ledger() : instance.ports.kit();
        Patiently.await("the close has begun", MAX_WAIT, () -> !listens(port));
        awaitMoreOrders();
        slow.mayEnd().complete(true);

        order.get(2 * MAX_WAIT.toSeconds(), SECONDS);
        closing.get(MAX_WAIT.toSeconds(), SECONDS);
        start(instance.ports);
        return instance;
    }

    private static boolean listens(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException refused) {
            return false;
        }
    }

    private void awaitMoreOrders() throws Exception {
        for (Customer customer : customers) {
            int goal = customer.orders.get() + 3;
            Patiently.await("more orders", MAX_WAIT, () -> customer.orders.get() >= goal || customer.ordering.isDone());
            if (customer.ordering.isDone()) {
                customer.ordering.get();
            }
        }
    }

    private String order(Protocol protocol, String book) throws InterruptedException {
        switch (protocol) {
            case TCC -> {
                shop.tcc()
                        .begin(book)
                        .timeout(MAX_WAIT)
                        .run(tx -> tx.call(STOCK, book))
                        .orElseThrow();
                expected.addAll(List.of("reserved " + book, "sold " + book));
            }
            case TWO_PHASE -> {
                shop.twoPhase()
                        .begin(book)
                        .timeout(MAX_WAIT)
                        .run(tx -> tx.enlist(LEDGER, book))
                        .orElseThrow();
                expected.add("booked " + book);
            }
            case SAGA -> {
                shop.sagas().start(SHIPMENT, book, book).await(MAX_WAIT);
                expected.add("packed " + book);
            }
        }
        return book;
    }

    /** Orders one book after the other. The first abort ends that. */
    private final class Customer {
        private final AtomicInteger orders = new AtomicInteger();
        private final Future<?> ordering;

        Customer(Protocol protocol) {
            ordering = threads.submit(() -> {
                while (isOpen) {
                    order(protocol, protocol + "-" + orders.get());
                    orders.incrementAndGet();
                    Thread.sleep(40);
                }
                return null;
            });
        }
    }
}
