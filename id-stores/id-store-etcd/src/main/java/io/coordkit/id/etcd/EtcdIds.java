package io.coordkit.id.etcd;

import io.coordkit.config.Settings;
import io.coordkit.config.internal.KeyPrefix;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.WorkerLeaseSource;
import io.etcd.jetcd.Client;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Uses etcd as the store for ID generators, through the client library jetcd. etcd must be version 3.4 or later.
 * Generators of type {@code snowflake} lease their worker IDs from the store. Generators of type {@code segment}
 * get ranges of IDs from it. A generator reserves its worker ID for some time ahead. That time is its setting
 * {@code window}, 10 s by default.
 *
 * <p><b>Worker IDs, promised:</b> a worker ID has one owner at a time. If the owner dies, its worker ID is free
 * when its lease in etcd has expired. Generators that were paused or restarted never repeat an ID, even if the
 * machines' clocks are wrong. The reason is that each owner uses only times after those that the previous owner has
 * reserved in etcd.
 *
 * <p><b>Worker IDs, not promised:</b> one clock for all machines (the guarantee {@code STORE_CLOCK}), because etcd
 * does not report its time. Instead, the source of worker IDs reads the machine's wall clock once when it opens,
 * and then measures the time since with the monotonic clock. If a machine's wall clock is ahead by more than a window,
 * other machines cannot take over its worker IDs until their clocks have caught up. If etcd loses the record of a
 * worker ID, IDs are unique only if the machines' clocks differ by less than a window. If you restore etcd from a
 * backup, stop all generators first, and wait for one window before you start them again.
 *
 * <p><b>Ranges, promised:</b> no ID is in two ranges, and the ranges ascend. Each range has at least the requested
 * size, and its unused end can be returned. <b>Not promised:</b> IDs can repeat after a key was deleted or an old
 * backup was restored.
 *
 * <p>Thread-safe.
 *
 * <p><b>Key layout,</b> version 1: {@code ck/ids/w/TAG\0NUMBER} holds {@code OWNER RESERVED_UNTIL}, the record of a
 * worker ID. {@code ck/ids/l/TAG\0NUMBER} holds {@code OWNER} and is deleted when the owner's lease expires.
 * {@code ck/ids/r/TAG} holds the last allocated ID in decimal. With the setting {@code key-prefix} or
 * {@code worker-key-prefix}, the keys begin with that prefix and a slash.
 */
public final class EtcdIds {
    private EtcdIds() {}

    /**
     * Leases worker IDs through an existing jetcd client. The caller closes the client.
     *
     * @throws io.coordkit.BackendUnreachableException if etcd does not answer
     */
    public static WorkerLeaseSource workers(Client client) {
        return EtcdIdOpener.workers(client, Settings.NONE, () -> {});
    }

    /**
     * Leases worker IDs through a new connection, which is closed with the returned source.
     *
     * @param uri {@code etcd://[user:password@]host[:port][,host[:port]...]}, or {@code etcds://} for TLS
     * @param trusted a PEM file of certificates to trust instead of those that the platform trusts
     * @throws io.coordkit.ConfigurationException if the URI is malformed, or etcd rejects the login
     * @throws io.coordkit.BackendUnreachableException if etcd does not answer
     */
    public static WorkerLeaseSource workers(String uri, Optional<Path> trusted) {
        Map<String, String> settings =
                trusted.map(file -> Map.of("worker-ca", file.toString())).orElse(Map.of());
        return EtcdIdOpener.workers(uri, new Settings("", settings));
    }

    /**
     * Allocates ranges of IDs through an existing jetcd client. The caller closes the client.
     *
     * @param step the least number of IDs per range, 1 to 1,000,000,000
     */
    public static RangeAllocator ranges(Client client, int step) {
        return EtcdRanges.over(client, KeyPrefix.NONE, step, () -> {});
    }
}
