package outside.shop;

import io.coordkit.id.IdGenerator;
import io.coordkit.lock.Hold;
import io.coordkit.spring.Locked;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Tcc;
import io.grpc.Channel;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.grpc.client.GrpcChannelFactory;
import org.springframework.stereotype.Service;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/** Sells pieces of the warehouse with a lock, an ID and a transaction. */
@SpringBootApplication
public class Shop {

    @Bean
    Channel stock(GrpcChannelFactory channels) {
        return channels.createChannel("warehouse");
    }

    @RestController
    record Pages(Sales sales) {
        @GetMapping("/sell/{sku}")
        String sell(@PathVariable("sku") String sku) throws InterruptedException {
            return sales.sell(sku, null);
        }
    }

    @Service
    static class Sales {
        private final IdGenerator ids;
        private final Tcc tcc;

        Sales(IdGenerator ids, Tcc tcc) {
            this.ids = ids;
            this.tcc = tcc;
        }

        @Locked("sku:#{#sku}")
        public String sell(String sku, Hold hold) throws InterruptedException {
            var outcome = tcc.begin("order-" + ids.next())
                    .run(tx -> tx.enlist(ParticipantType.of("stock", Codec.text()), sku));
            return outcome + " held with token " + hold.token();
        }
    }
}
