package io.coordkit.samples.checkout;

import io.coordkit.samples.data.ProductFile;
import io.coordkit.samples.gateway.Gateway;
import io.coordkit.samples.gateway.GatewayOptions;
import io.coordkit.samples.gateway.Services;
import io.coordkit.samples.service.Connection;
import io.coordkit.samples.service.Lifetime;
import io.coordkit.samples.service.Target;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The page for the services that a checkout has started. */
final class CheckoutPage {
    private CheckoutPage() {}

    /**
     * Serves the page until {@code lifetime} is closed.
     *
     * @param port the port on the loopback address; 0 chooses a free one
     * @param connection how to connect to the services
     */
    static void serve(
            EmbeddedServices services,
            List<ProductFile.Product> products,
            int port,
            Connection connection,
            Lifetime lifetime)
            throws InterruptedException {
        Gateway gateway = start(services, products, port, connection, lifetime);
        services.consoleAddress().ifPresent(address -> System.out.println("The console is at " + address));
        System.out.println("Open http://127.0.0.1:" + gateway.port() + "/ in a browser; end with Ctrl-C");
        gateway.await();
    }

    static Gateway start(
            EmbeddedServices services,
            List<ProductFile.Product> products,
            int port,
            Connection connection,
            Lifetime lifetime) {
        Services connections = Services.at(
                Target.parse("order", services.orderAddress()),
                Target.parse("inventory", services.inventoryAddress()),
                connection,
                lifetime);
        PageFaults faults = lifetime.owns(new PageFaults(
                services, products.stream().map(ProductFile.Product::sku).collect(Collectors.toSet())));
        return lifetime.owns(Gateway.start(GatewayOptions.local(port), connections, Optional.of(faults)));
    }
}
