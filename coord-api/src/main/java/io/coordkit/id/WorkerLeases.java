package io.coordkit.id;

import io.coordkit.ConfigurationException;
import io.coordkit.id.spi.WorkerRecords;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.InstantSource;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Creates sources of worker IDs. A worker ID is a part of each ID, and distinguishes the generators of a tag.
 */
public final class WorkerLeases {
    private static final Pattern ORDINAL = Pattern.compile("(?!ip(?:-\\d+){4}$).*-(\\d{1,9})");

    private WorkerLeases() {}

    /**
     * Returns a source that leases worker IDs from the given store. Closing the source also closes {@code records}.
     */
    public static WorkerLeaseSource on(WorkerRecords records) {
        return new StoredLeases(records);
    }

    /**
     * Returns a source that always supplies the given worker ID. IDs repeat if two processes use the worker ID at the
     * same time. IDs can also repeat after a restart, if the wall clock is then behind the last ID of the previous
     * process. Generators in one process can share the worker ID safely.
     */
    public static WorkerLeaseSource fixed(int worker) {
        return fixed(worker, InstantSource.system());
    }

    /**
     * Does the same as {@link #fixed(int)}, with another clock. The clock is read when a generator opens, and then up
     * to ten times a second.
     */
    public static WorkerLeaseSource fixed(int worker, InstantSource wallClock) {
        return new FixedWorker("fixed", worker, wallClock);
    }

    /**
     * Returns a source that supplies the ordinal of this pod in its Kubernetes StatefulSet. The ordinal is the number
     * after the last hyphen of {@code HOSTNAME}, or of the host name if that variable is not set. Kubernetes runs only
     * one pod per ordinal, except if a node is partitioned or a pod is deleted by force. Apart from that, this source
     * guarantees no more than {@link #fixed}.
     *
     * <p>If a pod uses the network of its node, its host name is the name of the node, which may also end in a number.
     * Give such a pod a fixed worker ID, or use a worker store.
     *
     * @throws ConfigurationException if the name does not end in a hyphen and a number
     */
    public static WorkerLeaseSource ordinal() {
        String fromEnvironment = System.getenv("HOSTNAME");
        return ordinal(fromEnvironment == null || fromEnvironment.isBlank() ? hostName() : fromEnvironment);
    }

    /** Does the same as {@link #ordinal()}, for a given host name such as {@code order-service-3}. */
    public static WorkerLeaseSource ordinal(String hostName) {
        // The host name may include a domain.
        Matcher name = ORDINAL.matcher(hostName.strip().split("\\.", 2)[0]);
        if (!name.matches()) {
            throw new ConfigurationException("Pods of a StatefulSet have names like order-service-3, but this host is '"
                    + hostName + "'. Set a worker number or a worker store");
        }
        return new FixedWorker("ordinal", Integer.parseInt(name.group(1)), InstantSource.system());
    }

    private static String hostName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            throw new ConfigurationException(
                    "The name of this host is unknown, so it has no ordinal. Set a worker number or a worker store", e);
        }
    }
}
