package io.coordkit.testkit.lock.late;

/**
 * How requests travel to a store, and how often they meet faults. Faults on a connection are rare, because each one also
 * hits all other requests on that connection.
 */
enum StoreProtocol {
    /** Any protocol over TCP. A connection never repeats bytes. */
    TCP(0.02, 0),

    /** Client libraries and proxies for Redis repeat commands on other connections. */
    REDIS(0.03, 0.08),

    /** Calls that are independent of each other, as in gRPC. Proxies repeat them. */
    CALLS(0.08, 0.04);

    private final double faultRate;
    private final double repeatRate;

    StoreProtocol(double faultRate, double repeatRate) {
        this.faultRate = faultRate;
        this.repeatRate = repeatRate;
    }

    /** The probability that a request or its answer is delayed or lost. */
    double faultRate() {
        return faultRate;
    }

    /** The probability that a request is repeated; zero if the protocol never repeats a request. */
    double repeatRate() {
        return repeatRate;
    }
}
