package examples.manual;

import io.coordkit.Coordkit;
import io.coordkit.txn.grpc.Access;
import io.coordkit.txn.grpc.GrpcServices;
import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import java.io.IOException;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Serves the application's participants and transaction log over gRPC. */
@Configuration(proxyBeanMethods = false)
class OwnGrpcServer {
    private final int port;
    private final String secret;

    OwnGrpcServer(@Value("${warehouse.grpc.port}") int port, @Value("${warehouse.grpc.secret}") String secret) {
        this.port = port;
        this.secret = secret;
    }

    @Bean(destroyMethod = "shutdown")
    Server grpcServer(Coordkit kit) throws IOException {
        ServerBuilder<?> server = Grpc.newServerBuilderForPort(port, InsecureServerCredentials.create());
        GrpcServices.of(kit, Access.secret(secret)).forEach(server::addService);
        return server.build().start();
    }
}
