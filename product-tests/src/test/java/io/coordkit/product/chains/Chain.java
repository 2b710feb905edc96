package io.coordkit.product.chains;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.ServiceAccess;
import io.coordkit.product.fixtures.Bookshop;
import io.coordkit.testkit.server.FreePort;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.grpc.Access;
import io.coordkit.txn.http.HttpAccess;
import io.coordkit.txn.tcc.StepContext;
import io.coordkit.txn.tcc.TccSteps;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Consumer;
import javax.sql.DataSource;

/**
 * The declarations of a shop that calls a warehouse, which calls a supplier. Each step enters its service and its
 * operation in the service's ledger.
 *
 * @param scheme {@code grpc} or {@code http}
 * @param ports those of the shop, the warehouse and the supplier
 */
record Chain(String scheme, List<Integer> ports) {
    static final ParticipantType<String, String> PAYMENT = type("payment");
    static final ParticipantType<String, String> WAREHOUSE = type("warehouse");
    static final ParticipantType<String, String> SUPPLIER = type("supplier");

    static Chain over(String scheme) {
        return new Chain(scheme, List.of(FreePort.find(), FreePort.find(), FreePort.find()));
    }

    static ParticipantType<String, String> type(String name) {
        return ParticipantType.of(name, Codec.text(), Codec.text());
    }

    /** @param beforeEnd runs in each confirm and cancel */
    static TccSteps<String, String> entering(TccSteps.Try<String, String> onTry, Consumer<StepContext> beforeEnd) {
        TccSteps.End<String, String> end = (step, _, _) -> {
            enter(step);
            beforeEnd.accept(step);
        };
        return TccSteps.of(
                (step, request) -> {
                    enter(step);
                    return onTry.run(step, request);
                },
                end,
                end);
    }

    private static void enter(StepContext step) throws SQLException {
        Bookshop.note(step.connection(), step.gid() + " " + step.call().operation());
    }

    ServiceAccess access() {
        String secret = "the-secret-of-all-services";
        return scheme.equals("http") ? HttpAccess.secret(secret) : Access.secret(secret);
    }

    String url(int service) {
        return scheme + "://127.0.0.1:" + ports.get(service);
    }

    CoordkitSetup service(int number, String name, DataSource database) {
        return Coordkit.on(database)
                .name(name)
                .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), ports.get(number)), access());
    }

    CoordkitSetup shop(DataSource database, TccSteps<String, String> payment) {
        return service(0, "shop", database)
                .participant(WAREHOUSE, url(1), access())
                .participant(PAYMENT, payment);
    }

    CoordkitSetup warehouse(DataSource database, TccSteps<String, String> steps) {
        return service(1, "warehouse", database)
                .serve(WAREHOUSE, steps)
                .participant(SUPPLIER, url(2), access())
                .asks("shop", url(0), access());
    }

    CoordkitSetup supplier(DataSource database, TccSteps<String, String> steps) {
        return service(2, "supplier", database).serve(SUPPLIER, steps).asks("warehouse", url(1), access());
    }
}
