package outside;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;
import outside.shop.Shop;
import outside.warehouse.Spans;
import outside.warehouse.Warehouse;

/** Starts both services, sells a piece, and prints what the actuator and the traces show. */
final class Main {
    private static final String TRACEPARENT = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

    public static void main(String[] args) throws IOException, InterruptedException {
        try (ConfigurableApplicationContext warehouse =
                        SpringApplication.run(Warehouse.class, "--spring.config.name=warehouse");
                ConfigurableApplicationContext shop = SpringApplication.run(
                        Shop.class,
                        "--spring.data.redis.url=" + args[0],
                        "--spring.grpc.client.channel.warehouse.target=static://localhost:"
                                + warehouse.getBean(GrpcServerLifecycle.class).getPort())) {
            String server = "http://localhost:" + shop.getEnvironment().getProperty("local.server.port") + "/";
            for (String page : new String[] {"sell/4711", "actuator/health", "actuator/coordkit", "actuator/prometheus"
            }) {
                System.out.println(page + ": " + read(server + page));
            }
            warehouse.getBean(Spans.class).printUntil("Confirm");
        }
    }

    private static String read(String address) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(address))
                .header("traceparent", TRACEPARENT)
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
