package io.coordkit.product.kit;

import static io.coordkit.product.fixtures.Bookshop.MAX_WAIT;
import static io.coordkit.product.fixtures.Bookshop.STOCK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.config.Settings;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.assembly.TccProvider;
import io.coordkit.observe.CoordObserver;
import io.coordkit.outbox.Message;
import io.coordkit.product.fixtures.Bookshop;
import io.coordkit.product.fixtures.Database;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Tcc;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Deque;
import java.util.Enumeration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The coordinator starts last, when all other components are open. Here its start fails. */
class FailedStartTest {
    @TempDir
    Path folder;

    public static final class Broken implements TccProvider {
        @Override
        public Supplier<Tcc> prepare(
                Settings settings, PartContext context, CoordObserver observer, Deque<Runnable> opened) {
            return () -> {
                throw new NoClassDefFoundError("a library of the provider");
            };
        }
    }

    private Coordkit openBroken(CoordkitSetup setup) throws IOException {
        URL first = Files.writeString(folder.resolve("providers"), Broken.class.getName())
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
                    .set("coordkit.two-phase.lease", "5s");

            assertThatThrownBy(() -> openBroken(setup)).isInstanceOf(NoClassDefFoundError.class);

            assertThat(delivered).isEmpty();
            Patiently.await(
                    "the return of all connections",
                    MAX_WAIT,
                    () -> shop.pool.getHikariPoolMXBean().getActiveConnections() == 0);
        }
    }
}
