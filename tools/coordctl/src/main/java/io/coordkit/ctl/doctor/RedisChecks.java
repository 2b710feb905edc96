package io.coordkit.ctl.doctor;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.ctl.doctor.ConfiguredStore.Use;
import io.coordkit.redis.internal.ConnectionOptions;
import io.coordkit.redis.internal.RedisAddress;
import io.coordkit.redis.internal.RedisClients;
import io.coordkit.redis.internal.RedisConnection;
import io.coordkit.redis.internal.RedisConnection.ScriptForm;
import io.coordkit.redis.internal.RedisFailure;
import io.coordkit.redis.internal.RedisInfo;
import io.coordkit.redis.internal.RedisScript;
import io.coordkit.redis.internal.RedisSuitability;
import io.coordkit.redis.internal.ServerUris;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** Checks each primary of a Redis server, of sentinels or of a cluster. */
final class RedisChecks {
    private static final String COVERAGE = "cluster-require-full-coverage";
    private static final String PROBE =
            RedisScript.load(RedisChecks.class, "probe").text();

    private final ConfiguredStore store;
    private final Checklist list;
    private final RedisConnection redis;

    RedisChecks(ConfiguredStore store, Checklist list, RedisConnection redis) {
        this.store = store;
        this.list = list;
        this.redis = redis;
    }

    static void run(ConfiguredStore store, Checklist list)
            throws InterruptedException, ExecutionException, TimeoutException {
        // IDs ignore the query in the URI of a single server.
        RedisAddress address = store.use() == Use.LOCKS || store.uri().matches("(?is)rediss?\\+.*")
                ? RedisAddress.parse(store.uri())
                : ServerUris.parse(store.uri(), "Redis URI");
        try (RedisConnection redis = open(address, store, list)) {
            RedisChecks checks = new RedisChecks(store, list, redis);
            checks.rights("ck:");
            checks.reports(info -> checks.primary(info));
            checks.clock("ck:");
        }
    }

    static RedisConnection open(RedisAddress address, ConfiguredStore store, Checklist list) {
        ConnectionOptions.Limits limits = new ConnectionOptions.Limits(list.timeout(), list.timeout(), false, 2, 1);
        try {
            RedisConnection redis = RedisClients.open(
                    address.withLogin(store.settings(), store.keyStart()),
                    ConnectionOptions.of(limits, address, store.settings(), store.keyStart()));
            list.ok("Redis accepts the account");
            return redis;
        } catch (BackendUnreachableException e) {
            String reason = RedisFailure.reason(e);
            throw RedisFailure.isRefusedLogin(reason)
                    ? new ConfigurationException(
                            "Redis refuses the login: " + reason + ". Correct the user and the password")
                    : e;
        }
    }

    /** Passes the report of each primary on, if it contains anything. */
    void reports(Consumer<RedisInfo> each) throws InterruptedException, ExecutionException, TimeoutException {
        for (RedisInfo info : list.await(redis.reportOfPrimaries(COVERAGE))) {
            if (!info.field("redis_version").isEmpty()) {
                each.accept(info);
            } else {
                list.check(
                        "server",
                        "",
                        () -> list.unchecked(
                                "Redis does not show its INFO, so its version, eviction, persistence and replicas are unknown",
                                "Give the user the right +info"));
            }
        }
    }

    private void primary(RedisInfo info) {
        list.check(
                "eviction", "The version is supported, and Redis keeps Coordkit's keys when its memory is full", () -> {
                    switch (store.use()) {
                        case LOCKS ->
                            RedisSuitability.requireForLocks(
                                    info,
                                    store.settings().flag("eviction-allowed").orElse(false),
                                    list::warn);
                        case RANGES -> {
                            RedisSuitability.requireHistoryForRanges(info);
                            RedisSuitability.requireForRanges(info, list::warn);
                        }
                        default -> {
                            if (info.mayEvict()) {
                                list.warn(
                                        "Redis has " + info.memory()
                                                + ", so it may evict the records of worker numbers",
                                        "Set the policy to noeviction");
                            }
                        }
                    }
                });
        list.check("appendonly", "Redis writes its changes to disk", () -> {
            if (!info.field("aof_enabled").equals("1")) {
                list.warn(
                        "A restart of Redis loses its keys, and frees all locks",
                        "Set appendonly yes. Until then, let no primary restart before a replica has replaced it");
            }
        });
        list.check("replicas", "No failover, or the primary stops writing when it loses its replicas", () -> {
            // Redis reports the number of good replicas only if it requires some.
            if (info.field("connected_slaves").equals("0") && !redis.isSingleServer()) {
                list.warn(
                        "A primary has no replica that could replace it",
                        "Add a replica, and set min-replicas-to-write 1");
            } else if (!info.field("connected_slaves").equals("0")
                    && info.field("min_slaves_good_slaves").isEmpty()) {
                list.warn(
                        "A primary that has lost its replicas continues to write, also after one has replaced it",
                        "Set min-replicas-to-write 1 on all servers");
            }
        });
        if (redis.isCluster()) {
            list.check(COVERAGE, "The loss of one shard does not stop the others", () -> {
                String remedy = "Set " + COVERAGE + " no on all servers";
                if (info.field(COVERAGE).isEmpty()) {
                    list.unchecked("Redis refuses CONFIG GET", remedy);
                } else if (info.field(COVERAGE).equals("yes")) {
                    list.warn("If one shard is lost, all shards stop working", remedy);
                }
            });
        }
    }

    /** @param own the beginning of the component's keys and channels, without the application's prefix */
    void rights(String own) {
        String keys = store.prefix().key(own) + "*";
        String remedy = "Give the user the rights ~" + keys + " &" + keys
                + " +@read +@write +@scripting +@pubsub +@connection +info +time"
                + (redis.isCluster() ? " +cluster" : "");
        list.check("rights", "The user may run scripts that read and write " + keys, () -> {
            List<String> errors;
            try {
                errors = eval(PROBE, own + "doctor:" + UUID.randomUUID());
            } catch (ExecutionException e) {
                if (!RedisFailure.reason(e).startsWith("NOPERM")) {
                    throw e;
                }
                list.problem(RedisFailure.reason(e), remedy);
                return;
            }
            // Only plain locks work without INFO in scripts.
            errors.subList(0, store.use() == Use.LOCKS && own.equals("ck:") ? 3 : 4).stream()
                    .filter(error -> !error.isEmpty())
                    .findFirst()
                    .ifPresent(error -> list.problem(
                            "Redis refuses a command: " + error,
                            error.matches(".*(READONLY|NOREPLICAS|MISCONF).*")
                                    ? "Connect to a primary that accepts writes"
                                    : remedy));
            if (store.use() == Use.LOCKS && !errors.get(4).isEmpty()) {
                list.warn("The user may not use the channels that wake waiters, so they get locks late", remedy);
            }
        });
    }

    void clock(String own) {
        list.clock(() -> Instant.ofEpochSecond(
                Long.parseLong(eval("return redis.call('TIME')", own + "doctor").get(0))));
    }

    List<String> eval(String script, String key) throws InterruptedException, ExecutionException, TimeoutException {
        return list
                .await(redis.eval(
                        ScriptForm.TEXT, script, List.of(store.prefix().key(key)), List.of()))
                .stream()
                .map(String::valueOf)
                .toList();
    }
}
