package io.coordkit.lock.zookeeper;

import static io.coordkit.lock.zookeeper.ZooKeeperCalls.code;
import static io.coordkit.lock.zookeeper.ZooKeeperCalls.requireOk;

import io.coordkit.ConfigurationException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.zookeeper.KeeperException.Code;
import org.jspecify.annotations.Nullable;

/**
 * The sorted names of the queues below a node, for pages of locks. ZooKeeper returns the children of a node only all at
 * once. So they are read for the first page, and kept for the following ones. Thread-safe.
 */
final class QueueNames {
    /** An estimate, because ZooKeeper tells only the number of the children beforehand. */
    private static final int BYTES_PER_NAME = 256;

    private final ZooKeeperCalls calls;
    private final String top;
    private final Executor sorting;
    private volatile @Nullable Listing kept;

    private record Listing(String prefix, List<String> names) {}

    QueueNames(ZooKeeperCalls calls, String top, Executor sorting) {
        this.calls = calls;
        this.top = top;
        this.sorting = sorting;
    }

    /** Returns the names that begin with the prefix. */
    CompletableFuture<List<String>> sorted(String prefix, boolean isFirstPage) {
        Listing known = kept;
        if (!isFirstPage && known != null && known.prefix().equals(prefix)) {
            return CompletableFuture.completedFuture(known.names());
        }
        return calls.stat(top)
                .thenCompose(found -> {
                    if (code(found) != Code.NONODE) {
                        requireRoom(requireOk(found, top).getStat().getNumChildren());
                    }
                    return calls.listCurrentOrEmpty(top);
                })
                .thenApplyAsync(
                        queues -> { // not on ZooKeeper's thread, which also delivers the answers to renewals
                            List<String> names = queues.stream()
                                    .map(ZooKeeperPaths::nameOf)
                                    .filter(name -> name.startsWith(prefix))
                                    .sorted()
                                    .toList();
                            kept = new Listing(prefix, names);
                            return names;
                        },
                        sorting);
    }

    /** An answer that is too large for the client would end its session, and with it all its locks. */
    private void requireRoom(int queues) {
        long needed = (long) queues * BYTES_PER_NAME;
        if (needed > calls.largestAnswer()) {
            throw new ConfigurationException("ZooKeeper has " + queues + " locks, and their names may not fit into one"
                    + " answer. Raise jute.maxbuffer of this ZooKeeper client to at least " + needed
                    + ", or list them with coordctl");
        }
    }

    /** Drops the kept names, after the last page. */
    void forget() {
        kept = null;
    }
}
