package io.coordkit.product.kit;

import static io.coordkit.product.fixtures.Bookshop.MAX_WAIT;
import static io.coordkit.product.fixtures.Bookshop.STOCK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.config.Settings;
import io.coordkit.observe.CoordObserver;
import io.coordkit.outbox.Message;
import io.coordkit.product.fixtures.Bookshop;
import io.coordkit.product.fixtures.Database;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.TccProvider;
import io.coordkit.txn.tcc.TccCoordinator;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Providers that were written against the public interfaces alone. */
class OutsideProviderTest {
    @TempDir
    Path folder;

    /** Finds all that it needs in the texts and clients of its settings. */
    public static final class ByHand implements TccProvider {
        @Override
        public Tcc open(Settings settings, CoordObserver observer) {
            if (settings.flag("broken").orElse(false)) {
                throw new NoClassDefFoundError("a library of the provider");
            }
            return TccCoordinator.builder()
                    .home(settings.requireText("home"))
                    .log(SqlTxnLog.using((DataSource)
                            settings.client(settings.requireText("log")).orElseThrow()))
                    .participant("stock", (BranchEndpoint) settings.client(settings.requireText("participants.stock"))
                            .orElseThrow())
                    .open();
        }
    }

    private Coordkit openByHand(CoordkitSetup setup) throws IOException {
        URL first = Files.writeString(folder.resolve("providers"), ByHand.class.getName())
                .toUri()
                .toURL();
        ClassLoader usual = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(new ClassLoader(usual) {
            @Override
            public Enumeration<URL> getResources(String name) throws IOException {
                List<URL> found = Collections.list(super.getResources(name));
                if (name.endsWith(TccProvider.class.getName())) {
                    found.add(0, first);
                }
                return Collections.enumeration(found);
            }
        });
        try {
            return setup.name("shop").participant(STOCK, Bookshop.stock()).open();
        } finally {
            Thread.currentThread().setContextClassLoader(usual);
        }
    }

    @Test
    void theDeclarations_reachItAsSettings() throws Exception {
        try (Bookshop shop = new Bookshop(Database.H2);
                Coordkit kit = openByHand(Coordkit.on(shop.pool).set("coordkit.tcc.broken", "false"))) {
            kit.tcc()
                    .begin("order-1")
                    .timeout(MAX_WAIT)
                    .run(tx -> tx.call(STOCK, "atlas"))
                    .orElseThrow();
            kit.awaitIdle(MAX_WAIT);

            assertThat(shop.effects()).containsExactly("reserved atlas", "sold atlas");
        }
    }

    @Test
    void anErrorAtTheEndOfTheStart_leavesNothingOpen_andHasDeliveredNothing() throws Exception {
        try (Bookshop shop = new Bookshop(Database.H2)) {
            try (Coordkit sender = Coordkit.on(shop.pool).open()) {
                sender.outbox()
                        .inTransaction(connection -> sender.outbox().send(connection, "mail", null, new byte[0]));
            }
            List<Message> delivered = new CopyOnWriteArrayList<>();
            CoordkitSetup setup = Coordkit.on(shop.pool)
                    .destination("mail", delivered::add)
                    .set("coordkit.locks.ttl", "5s")
                    .set("coordkit.sagas.lease", "5s")
                    .set("coordkit.two-phase.lease", "5s")
                    .set("coordkit.tcc.broken", "true");

            assertThatThrownBy(() -> openByHand(setup)).isInstanceOf(NoClassDefFoundError.class);

            assertThat(delivered).isEmpty();
            Patiently.await(
                    "the return of all connections",
                    MAX_WAIT,
                    () -> shop.pool.getHikariPoolMXBean().getActiveConnections() == 0);
        }
    }
}
