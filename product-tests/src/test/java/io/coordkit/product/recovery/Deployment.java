package io.coordkit.product.recovery;

import io.coordkit.product.recovery.ShopProcess.Command;
import io.coordkit.testkit.server.FreePort;
import io.coordkit.testkit.server.PostgreSqlServer;
import io.coordkit.testkit.server.TcpProxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A database and two instances of the shop, with proxies between them. One instance has all components on the
 * application's pool, and serves HTTP. The other one gives its components a JDBC URL, and serves gRPC.
 */
final class Deployment implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofMinutes(4);

    final PostgreSqlServer database = PostgreSqlServer.start("--max_connections=300");
    final List<Instance> instances = new ArrayList<>();
    private final String url = database.createDatabase("shop");
    final Ledger ledger = Ledger.create(url);

    private final int httpPort = FreePort.find();
    private final int grpcPort = FreePort.find();
    private final TcpProxy toDatabase = TcpProxy.to(database.port());
    private final TcpProxy toHttp = TcpProxy.to(httpPort);
    private final TcpProxy toGrpc = TcpProxy.to(grpcPort);
    final List<TcpProxy> network = List.of(toDatabase, toHttp, toGrpc);

    /** @param name begins the names of the log files */
    void start(String name) {
        String proxied = url.replace(database.address(), toDatabase.address());
        String ofPool = proxied + "&socketTimeout=30"; // as the manual demands
        instances.add(new Instance(
                name + "-pool", ofPool, "app:database", "http://127.0.0.1:" + httpPort, "grpc://" + toGrpc.address()));
        instances.add(new Instance(
                name + "-url", ofPool, proxied, "grpc://127.0.0.1:" + grpcPort, "http://" + toHttp.address()));
        instances.forEach(each -> each.await("ready", TIMEOUT));
    }

    void tell(Command command) {
        instances.forEach(each -> each.process.tell(command.name()));
    }

    void run(Command command) {
        tell(command);
        instances.forEach(each -> each.await("done " + command, TIMEOUT));
    }

    /** Idle sessions do not count, because pools keep them for minutes. */
    int busySessions() {
        return ledger.database()
                .withHandle(db -> db.select(
                                "SELECT count(*) FROM pg_stat_activity WHERE datname = 'shop' AND state <> 'idle'")
                        .mapTo(Integer.class)
                        .one());
    }

    void kill() {
        instances.forEach(each -> each.process.kill9());
        instances.clear();
    }

    @Override
    public void close() {
        kill();
        network.forEach(TcpProxy::close);
        database.close();
    }
}
