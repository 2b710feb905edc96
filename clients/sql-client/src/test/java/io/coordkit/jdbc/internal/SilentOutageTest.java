package io.coordkit.jdbc.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.coordkit.jdbc.internal.source.DriverLogin;
import io.coordkit.jdbc.internal.source.OwnPool;
import io.coordkit.jdbc.internal.source.UrlSource;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.testkit.server.TcpProxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A connection that is lost without notice does not stop a component for as long as a statement may take. */
@Timeout(100)
class SilentOutageTest {
    private static final Duration ANSWER = Duration.ofMinutes(2);

    private static UrlSource source(SqlServer server, TcpProxy network) {
        String url = server.createDatabase("silent").replace(server.address(), network.address());
        return new UrlSource(url, DriverLogin.NONE, Duration.ofSeconds(1), ANSWER);
    }

    @Test
    void aPollWithoutAnAnswer_isSentAgainSoon_withTheFullLimit() {
        SqlServer server = Servers.shared().postgreSql();
        try (TcpProxy network = TcpProxy.to(server.port());
                OwnPool pool = OwnPool.open(source(server, network), "own", 2, ANSWER, "The database")) {
            List<Duration> limits = new ArrayList<>();

            int answer = TestDatabase.executor(pool).callIdempotent(SqlRetryPolicy.NEVER, sql -> {
                if (limits.isEmpty()) {
                    network.forgetConnections();
                }
                limits.add(sql.answerLimit());
                return sql.one(row -> row.getInt(1), "SELECT 7");
            });

            assertThat(answer).isEqualTo(7);
            assertThat(limits).containsExactly(Duration.ofSeconds(5), ANSWER);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void aLoginWithoutAnAnswer_failsSoon_andStatementsKeepTheirLimit(TestDatabase.Kind kind) throws SQLException {
        SqlServer server = kind == TestDatabase.Kind.POSTGRESQL
                ? Servers.shared().postgreSql()
                : Servers.shared().mariaDb();
        try (TcpProxy network = TcpProxy.to(server.port())) {
            UrlSource source = source(server, network);
            source.getConnection().close();
            try (Connection later = source.getConnection()) {
                assertThat(later.getNetworkTimeout()).isEqualTo(ANSWER.toMillis());
            }

            network.cut();

            assertThatThrownBy(source::getConnection).isInstanceOf(SQLException.class);
        }
    }

    @Test
    void loginsThatBecomeSlowForGood_succeedAgain() throws SQLException {
        SqlServer server = Servers.shared().mariaDb();
        try (TcpProxy network = TcpProxy.to(server.port())) {
            UrlSource source = source(server, network);
            source.getConnection().close(); // loads the driver, which takes long
            source.getConnection().close();
            Executor later = CompletableFuture.delayedExecutor(2_600, TimeUnit.MILLISECONDS);

            Patiently.await("a slow login succeeds", Duration.ofSeconds(30), () -> {
                network.cut();
                CompletableFuture<Void> greeting = CompletableFuture.runAsync(network::mend, later);
                Throwable failure = catchThrowable(() -> source.getConnection().close());
                greeting.join();
                return failure == null;
            });
        }
    }
}
