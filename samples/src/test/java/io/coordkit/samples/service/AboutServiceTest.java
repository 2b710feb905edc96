package io.coordkit.samples.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.samples.proto.AboutGrpc;
import io.coordkit.samples.proto.Backends;
import io.coordkit.testkit.server.Servers;
import java.nio.file.Path;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class AboutServiceTest {
    @Test
    void servicesThatDiffer_areBothNamed_andMariaDbIsNotCalledMySql(@TempDir Path directory) {
        String url = Servers.shared().mariaDb().createDatabase("about");
        try (Lifetime lifetime = new Lifetime()) {
            DataSource mariaDb = lifetime.owns(new HikariDataSource(Database.pool("about", url)));
            DataSource h2 = lifetime.owns(new H2Database(directory.resolve("about")).open());

            Backends backends = AboutService.ask(Stream.of(
                            AboutService.of(TxKind.TWO_PHASE, LockStore.REDLOCK, "a", mariaDb),
                            AboutService.of(TxKind.TWO_PHASE, LockStore.ETCD, "b", h2))
                    .map(about -> lifetime.owns(GrpcServer.start("about", Connection.PLAIN, "127.0.0.1", 0, about)))
                    .map(server ->
                            AboutGrpc.newBlockingStub(new Target("127.0.0.1", server.port()).channel(lifetime))));

            assertThat(backends)
                    .isEqualTo(Backends.newBuilder()
                            .setProtocol("Two-phase commit (XA)")
                            .setLockStore("Redlock, etcd")
                            .setIdGenerators("a, b")
                            .setDatabase("MariaDB, H2")
                            .build());
        }
    }
}
