package io.coordkit.product.chains;

import static io.coordkit.product.chains.Chain.PAYMENT;
import static io.coordkit.product.chains.Chain.SUPPLIER;
import static io.coordkit.product.chains.Chain.WAREHOUSE;
import static io.coordkit.product.chains.Chain.entering;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.observe.CoordEvent;
import io.coordkit.txn.tcc.StepContext;
import io.coordkit.txn.tcc.TccSteps;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import javax.sql.DataSource;

/**
 * One service of a {@link Chain}. The gid of an order names a service, one of its steps, and the outcome. In its first
 * run, that service prints the gid at that step, and stays there until it is killed.
 */
final class ChainProcess {
    static final List<List<String>> STEPS = List.of(
            List.of("called", "decided", "ending", "answered"),
            List.of("beforeChild", "trying", "tried", "ending", "ended"),
            List.of("trying", "tried", "ending", "ended"));

    private final int service;
    private final boolean stops;

    private ChainProcess(int service, boolean stops) {
        this.service = service;
        this.stops = stops;
    }

    /** Arguments: the number of the service, whether it stops, the URL of its database, and the three ports. */
    public static void main(String[] args) throws IOException {
        ChainProcess process = new ChainProcess(Integer.parseInt(args[0]), Boolean.parseBoolean(args[1]));
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(args[2]);
        pool.setMaximumPoolSize(40);
        pool.setMinimumIdle(0);
        Coordkit kit = process.setup(
                        new Chain(
                                "grpc",
                                Stream.of(args).skip(3).map(Integer::valueOf).toList()),
                        pool)
                .set("coordkit.participants.threads", "16")
                .set("coordkit.participants.reservation-ttl", "1s")
                .open();
        System.out.println("open");
        BufferedReader orders = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        orders.lines().forEach(gid -> Thread.ofPlatform().start(() -> process.order(kit, gid)));
        Runtime.getRuntime().halt(0);
    }

    private CoordkitSetup setup(Chain chain, DataSource pool) {
        TccSteps<String, String> steps = entering(this::reserve, step -> {
            step.handle().afterCommit(() -> reach(step.gid(), "ended"));
            reach(step.gid(), "ending");
        });
        return switch (service) {
            case 0 -> chain.shop(pool, steps).set("coordkit.tcc.name", "only").observer(this::observe);
            case 1 -> chain.warehouse(pool, steps).set("coordkit.tcc.name", "only");
            default -> chain.supplier(pool, steps);
        };
    }

    private void observe(CoordEvent event) {
        if (event instanceof CoordEvent.TxnDecided decided) {
            reach(decided.gid(), "decided");
        }
    }

    private String reserve(StepContext step, String book) {
        step.handle().afterCommit(() -> reach(step.gid(), "tried"));
        if (service == 1) {
            reach(step.gid(), "beforeChild");
            step.callChild(SUPPLIER, book);
        }
        reach(step.gid(), "trying");
        return book;
    }

    private void order(Coordkit shop, String gid) {
        try {
            var _ = shop.tcc().begin(gid).timeout(Duration.ofMinutes(2)).run(tx -> {
                tx.call(PAYMENT, "card");
                tx.call(WAREHOUSE, "atlas");
                reach(gid, "called");
                if (gid.endsWith("CANCEL")) {
                    shop.tcc().resolve(gid);
                }
                return gid;
            });
            reach(gid, "answered");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void reach(String gid, String step) {
        if (stops && gid.startsWith(service + "." + step + ".")) {
            System.out.println(gid);
            new Semaphore(0).acquireUninterruptibly();
        }
    }
}
