package io.coordkit.participants;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.spring.Participants;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.grpc.Access;
import io.coordkit.txn.grpc.GrpcServices;
import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.support.JdbcTransactionManager;

/** {@link GrpcServices} puts the starter's participants and transaction log on the application's own server. */
class OwnGrpcServerTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    @Configuration(proxyBeanMethods = false)
    static class OwnServer {
        @Bean(destroyMethod = "shutdownNow")
        Server grpcServer(Coordkit kit) throws IOException {
            ServerBuilder<?> server = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create());
            GrpcServices.of(kit, Access.open()).forEach(server::addService);
            return server.build().start();
        }
    }

    @Test
    void callerOfRemoteParticipants_startsOnlyWithAServer_orIfItNeedsNone() {
        var caller = BeanStartTest.withoutLog()
                .withBean(DataSource.class, BeanStartTest::database)
                .withPropertyValues(
                        "coordkit.tcc.log=app:database", "coordkit.tcc.participants.stock=grpc://localhost:1");

        caller.run(context -> assertThat(context)
                .getFailure()
                .rootCause()
                .hasMessageContainingAll("[stock] cannot ask this service", "coordkit.http.secret"));
        List.of(
                        caller.withUserConfiguration(OwnServer.class),
                        caller.withPropertyValues("coordkit.http.secret=a-secret-of-this-test"),
                        caller.withPropertyValues("coordkit.require-server=false"))
                .forEach(each -> each.run(context -> assertThat(context).hasNotFailed()));
    }

    @Test
    void coordinator_callsTheParticipantThroughTheServer() {
        DataSource source = BeanStartTest.database();
        OutsideBeanTest.Payments payments = new OutsideBeanTest.Payments();
        BeanStartTest.withoutLog()
                .withBean(DataSource.class, () -> source)
                .withBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(source))
                .withBean(OutsideBeanTest.Payments.class, () -> payments)
                .withUserConfiguration(OwnServer.class, OutsideBeanExample.class)
                .withPropertyValues("coordkit.tcc.log=app:database", "coordkit.tcc.home=shop")
                .run(context -> {
                    String url =
                            "grpc://localhost:" + context.getBean(Server.class).getPort();
                    var card = context.getBean(Participants.class)
                            .type("card", OutsideBeanTest.Charge.class, String.class);
                    try (Coordkit caller = Coordkit.on(source)
                            .name("shop")
                            .settings(CoordkitConfig.fromMap(Map.of("coordkit.tcc.participants.card", url)))
                            .set("coordkit.require-server", "false")
                            .open()) {
                        Outcome<String> paid = caller.tcc()
                                .begin("trip")
                                .timeout(MAX_WAIT)
                                .run(tx -> tx.call(card, new OutsideBeanTest.Charge(990)));

                        assertThat(paid.orElseThrow()).isEqualTo("hold-990");
                        assertThat(payments.ended).succeedsWithin(MAX_WAIT).isEqualTo("capture hold-990");
                    }
                    assertThat(context.getBean(Coordkit.class).forOwnServer().logs())
                            .containsOnlyKeys("shop");
                });
    }
}
