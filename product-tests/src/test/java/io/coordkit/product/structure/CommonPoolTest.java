package io.coordkit.product.structure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import io.coordkit.config.Settings;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockPage;
import io.coordkit.lock.Locks;
import io.coordkit.observe.CoordObserver;
import io.coordkit.product.fixtures.LockStore;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.internal.BusyCommonPool;
import io.coordkit.txn.http.HttpAccess;
import io.coordkit.txn.http.HttpEndpoints;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The application may keep the JDK's common pool and shared timer busy, so the library must not wait for them. */
@Tag("extended")
class CommonPoolTest {
    private static final Pattern USES_POOL = Pattern.compile(String.join(
            "|",
            "java.util.concurrent.Complet\\w+\\.(\\w+Async|defaultExecutor)\\((?!.*Executor\\))",
            "java.util.concurrent.(ForkJoin|SubmissionPublisher)",
            "java.net.http.HttpClient.sendAsync",
            "java.lang.Process\\w*.onExit",
            "java.util.[\\w.]+\\.parallel"));

    private static final Pattern USES_TIMER =
            Pattern.compile("[\\w.$]+\\.(orTimeout|completeOnTimeout|delayedExecutor)\\(");

    @Test
    void noClassOfTheLibrary_usesThePool() {
        assertThat(accesses(MainCode.LIBRARY, USES_POOL)).isEmpty();
    }

    @Test
    void noClassOfTheLibraryOrItsTools_usesTheTimer() {
        JavaClasses product =
                MainCode.CLASSES.that(JavaClass.Predicates.resideOutsideOfPackage("io.coordkit.testkit.."));

        assertThat(accesses(product, USES_TIMER)).as("Use SharedTimer").isEmpty();
    }

    private static List<String> accesses(JavaClasses classes, Pattern target) {
        assertThat(classes).isNotEmpty();
        return classes.stream()
                .flatMap(type -> type.getAccessesFromSelf().stream())
                .filter(access ->
                        target.matcher(access.getTarget().getFullName()).lookingAt())
                .map(JavaAccess::getDescription)
                .toList();
    }

    /** This also covers the client libraries. */
    @Test
    void locksAndHttp_workWhileThePoolIsBusy(@TempDir Path folder) {
        Path output = folder.resolve("output");
        String[] stores = Stream.of(LockStore.REDIS, LockStore.REDLOCK, LockStore.ETCD, LockStore.ZOOKEEPER)
                .map(LockStore::uri)
                .toArray(String[]::new);
        try (ChildJvm application = ChildJvm.start(Application.class, output, stores)) {
            assertThat(application.waitFor(Duration.ofMinutes(4))).hasValue(0);
        }
    }

    static final class Application {
        private static final Duration MAX_WAIT = Duration.ofMinutes(1);

        private Application() {}

        public static void main(String[] stores) throws Exception {
            BusyCommonPool.occupy();
            callServerThatHangsUp();
            for (String store : stores) {
                String name = UUID.randomUUID().toString();
                try (LockClient locks = Patiently.open(() -> open(store));
                        Hold hold = locks.mutex(name).acquire(MAX_WAIT)) {
                    assertThat(locks.admin().list(name, 10)).containsExactly(name);
                    assertThat(namesOnAllPages(locks, name)).containsOnly(name);
                    hold.check();
                }
            }
            System.exit(0);
        }

        /** A list scans all keys of each Redlock node, and may take longer than a vote. */
        private static LockClient open(String store) {
            Map<String, String> settings = store.startsWith("redlock:") ? Map.of("node-timeout", "5s") : Map.of();
            return Locks.open(store, new Settings("", settings), CoordObserver.NONE);
        }

        /** On Redis, each page scans only some keys, and other tests have left theirs. */
        private static List<String> namesOnAllPages(LockClient locks, String prefix) throws InterruptedException {
            List<String> names = new ArrayList<>();
            String next = "";
            do {
                LockPage page = locks.admin().page(prefix, next, 100);
                page.holders().forEach(holder -> names.add(holder.name()));
                next = page.next();
            } while (!next.isEmpty());
            return names;
        }

        private static void callServerThatHangsUp() throws IOException {
            HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
            server.createContext("/", HttpExchange::close);
            server.start();
            URI url = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
            try (SagaEndpoint endpoint = HttpEndpoints.sagaParticipant(
                    url, HttpAccess.secret("the-secret-of-this-shop"), HttpClient.newHttpClient(), MAX_WAIT)) {
                assertThatThrownBy(endpoint.forget("stock", List.of("run")).toCompletableFuture()::join)
                        .hasMessageContaining("No answer from");
            } finally {
                server.stop(0);
            }
        }
    }
}
