package outside.warehouse;

import io.coordkit.txn.grpc.Access;
import io.coordkit.txn.grpc.GrpcParticipants;
import io.coordkit.txn.spi.BranchReply;
import io.grpc.BindableService;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** Has the stock, and takes part in the transactions of the shop. */
@SpringBootApplication
public class Warehouse {

    @Bean
    BindableService participants() {
        return GrpcParticipants.service(
                Map.of("stock", call -> CompletableFuture.completedFuture(new BranchReply.Done())), Access.open());
    }
}
