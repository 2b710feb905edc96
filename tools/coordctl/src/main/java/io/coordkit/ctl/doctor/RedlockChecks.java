package io.coordkit.ctl.doctor;

import io.coordkit.ConfigurationException;
import io.coordkit.lock.redlock.RedlockOptions;
import io.coordkit.redis.internal.RedisAddress;
import io.coordkit.redis.internal.RedisConnection;
import io.coordkit.redis.internal.RedisSuitability;
import io.coordkit.redis.internal.ServerUris;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** Checks the nodes of one Redlock. Unlike a start, it writes no marker. Thread-safe. */
final class RedlockChecks {
    private static final String FORM =
            "The URI must look like redlock://[[user:]password@]host[:port],host[:port],host[:port]";
    private static final String KEYS = "ckr:";
    private static final String MARKER =
            "local m = redis.call('HMGET', KEYS[1], 'max-ttl', 'nodes') return {m[1] or '', m[2] or ''}";

    private final Map<String, String> nodeByRun = new ConcurrentHashMap<>();
    private final ConfiguredStore store;
    private final List<RedisAddress> nodes;

    /** @throws ConfigurationException if the URI is malformed */
    RedlockChecks(ConfiguredStore store) {
        this.store = store;
        try {
            URI uri = new URI(store.uri());
            if (uri.getRawAuthority() == null) {
                throw new ConfigurationException(FORM);
            }
            this.nodes = ServerUris.split(uri, ServerUris.scheme(uri).equals("redlocks"), FORM);
        } catch (URISyntaxException e) { // its message contains the password
            throw new ConfigurationException(FORM);
        }
    }

    /** Checks the number of nodes, and returns them. */
    List<RedisAddress> nodes(Checklist list) {
        list.check("nodes", "The number of nodes is odd", () -> {
            if (nodes.size() < 3 || nodes.size() % 2 == 0 || Set.copyOf(nodes).size() < nodes.size()) {
                list.problem(
                        "Redlock needs an odd number of different nodes, at least 3", "Name 3 or 5 servers, each once");
            }
        });
        return nodes;
    }

    void run(RedisAddress node, Checklist list) throws InterruptedException, ExecutionException, TimeoutException {
        try (RedisConnection redis = RedisChecks.open(node, store, list)) {
            RedisChecks checks = new RedisChecks(store, list, redis);
            checks.rights(KEYS);
            checks.reports(info -> list.check(
                    "node",
                    "The node is independent, and keeps its votes when its memory is full",
                    () -> RedisSuitability.requireForRedlock(node.uris().get(0), info, nodeByRun, list::warn)));
            list.check("max-ttl", "No client has stored another max-ttl or number of nodes", () -> {
                Duration maxTtl = store.settings().duration("max-ttl").orElse(RedlockOptions.DEFAULTS.maxTtl());
                List<String> stored = checks.eval(MARKER, KEYS + "node");
                if (!stored.get(0).isEmpty() && !stored.equals(List.of("" + maxTtl.toMillis(), "" + nodes.size()))) {
                    list.problem(
                            "The node was set up for a max-ttl of " + stored.get(0) + " ms and " + stored.get(1)
                                    + " nodes, and refuses these settings",
                            "Use these values. Or close all clients, wait for the old max-ttl, and delete the key "
                                    + store.prefix().key(KEYS + "node") + " on every node");
                }
            });
            checks.clock(KEYS);
        }
    }
}
