package io.coordkit.samples.gateway;

import io.coordkit.samples.config.Program;
import io.coordkit.samples.service.ConnectionOptions;
import io.coordkit.samples.service.Lifetime;
import io.coordkit.samples.service.ServiceOptions;
import io.coordkit.samples.service.Target;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The gateway as a program. */
@Command(
        name = "gateway",
        showDefaultValues = true,
        sortOptions = false,
        description = "Offers the order service and the inventory service as JSON over HTTP, with a page that shows the"
                + " orders while they are placed. /openapi.yaml describes all paths.")
public final class GatewayMain implements Callable<Integer> {
    @Option(
            names = "--bind",
            paramLabel = "HOST",
            description =
                    "The address to listen on. With 0.0.0.0, everyone who can reach this machine can place orders.")
    private String bind = "127.0.0.1";

    @Option(names = "--port", paramLabel = "PORT", description = "The port to listen on; 0 chooses a free one.")
    private int port = 8080;

    @Option(names = "--order", paramLabel = "HOST:PORT", description = "The address of the order service.")
    private String order = "127.0.0.1:7001";

    @Option(names = "--inventory", paramLabel = "HOST:PORT", description = "The address of the inventory service.")
    private String inventory = "127.0.0.1:7002";

    @Option(
            names = "--cors",
            paramLabel = "ORIGIN",
            split = ",",
            description =
                    "Pages of these origins may call the gateway, for example https://shop.example (default: none).")
    private List<String> origins = List.of();

    @Option(names = "--max-body", paramLabel = "BYTES", description = "The longest request body.")
    private int maxBody = GatewayOptions.DEFAULT_MAX_BODY;

    @Mixin
    private ConnectionOptions connection = new ConnectionOptions();

    /** Runs the gateway until the process is asked to end. */
    public static void main(String[] args) {
        System.exit(Program.run(new GatewayMain(), args));
    }

    @Override
    public Integer call() throws InterruptedException {
        ServiceOptions.checkAddress(bind, port);
        GatewayOptions options =
                ServiceOptions.valid("--max-body", () -> new GatewayOptions(bind, port, origins, maxBody));
        Target orderTarget = Target.parse("--order", order);
        Target inventoryTarget = Target.parse("--inventory", inventory);
        try (Lifetime lifetime = new Lifetime()) {
            Services services = Services.at(orderTarget, inventoryTarget, connection.open(lifetime, false), lifetime);
            Gateway gateway = lifetime.owns(Gateway.start(options, services, Optional.empty()));
            Runtime.getRuntime().addShutdownHook(new Thread(lifetime::close, "shutdown"));
            System.out.println("listening on " + bind + ":" + gateway.port());
            gateway.await();
        }
        return 0;
    }
}
