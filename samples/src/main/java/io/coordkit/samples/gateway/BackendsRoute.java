package io.coordkit.samples.gateway;

import io.coordkit.samples.proto.AboutGrpc;
import io.coordkit.samples.service.AboutService;
import io.javalin.http.Context;
import java.time.Duration;
import java.util.stream.Stream;

/** Reports the protocol and the stores that the services use. Thread-safe. */
final class BackendsRoute {
    private static final Duration LIMIT = Duration.ofSeconds(2);

    private final Services services;

    BackendsRoute(Services services) {
        this.services = services;
    }

    void add(Routes routes) {
        routes.get("/api/backends", this::report);
    }

    private void report(Context http) {
        Json.write(
                http,
                AboutService.ask(Stream.of(services.order(), services.inventory())
                        .map(AboutGrpc::newBlockingStub)
                        .map(stub -> Services.prepared(stub, RequestId.of(http), LIMIT))));
    }
}
