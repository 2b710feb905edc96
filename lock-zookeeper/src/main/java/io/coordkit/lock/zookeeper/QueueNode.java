package io.coordkit.lock.zookeeper;

import static io.coordkit.lock.zookeeper.ZooKeeperCalls.code;

import io.coordkit.lock.zookeeper.ZooKeeperCalls.Refusal;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.curator.framework.api.CuratorEvent;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * The ZooKeeper node of one entry in a lock's queue. This class creates the node and deletes it. If the answer to a
 * creation was lost, it searches for the node.
 *
 * <p>The creation of the node and a listing of the queue are sent together, to save a round trip. The creation goes
 * through ZooKeeper's leader, so it proves that the session is alive. ZooKeeper lists the queue after the creation, so
 * the listing contains all entries ahead. No listing is sent if {@link FreeQueues} will probably recognize the node as
 * the first. The queue's own node, which is the parent, is created only if it does not exist.
 *
 * <p>If a creation gets no answer, it is unknown whether the node exists. So this class searches the current queue for
 * a node with the ID of the lock request. It does so before it creates the node again, and before it reports the node
 * as deleted. Only one creation is sent at a time, and none after {@link #forbidCreation}.
 *
 * <p>Thread-safe. The monitor is never held during calls to ZooKeeper or to other classes.
 */
final class QueueNode {
    private static final int CREATIONS = 5;
    private static final Set<Code> NOT_CREATED = EnumSet.of(Code.NONODE, Code.NOAUTH, Code.INVALIDACL);

    private final ZooKeeperCalls calls;
    private final FreeQueues free;
    private final String queue;
    private final String prefix;

    private @Nullable Node node;
    /** Completes when the call of {@link #list} that creates the node has made all its attempts. */
    private CompletableFuture<Void> creator = CompletableFuture.completedFuture(null);
    /** Completes when the latest attempt to create the node has its answer. */
    private CompletableFuture<Void> creation = CompletableFuture.completedFuture(null);
    /**
     * Completes when no creation of the queue's own node is pending. The entry is removed only after that. Otherwise
     * the queue could be created again after its last entry has left. It would then stay forever, because ZooKeeper
     * deletes an empty queue only if it has had entries.
     */
    private CompletableFuture<?> queueCreation = CompletableFuture.completedFuture(null);

    private boolean queueCreated;
    private boolean uncertain;
    /** Whether Curator may have retried a creation. In this case there may be two nodes. */
    private boolean mayHaveDuplicate;

    private boolean creationForbidden;
    private boolean certainlyFirst;
    private boolean hasMutex;

    /**
     * @param free recognizes entries that are the first of their queue
     * @param queue the path of the queue's own node
     * @param candidate the ID of the lock request
     */
    QueueNode(ZooKeeperCalls calls, FreeQueues free, String queue, String candidate) {
        this.calls = calls;
        this.free = free;
        this.queue = queue;
        this.prefix = ZooKeeperPaths.prefix(candidate);
    }

    /**
     * The node of an entry.
     *
     * @param name the name of the node in the queue
     * @param czxid the ID of the transaction that created it
     * @param session the session to which it belongs
     */
    record Node(String name, long czxid, long session) {
        static Node of(String path, Stat stat) {
            return new Node(path.substring(path.lastIndexOf('/') + 1), stat.getCzxid(), stat.getEphemeralOwner());
        }
    }

    /**
     * The answer to {@link #list}.
     *
     * @param own the node of this entry
     * @param queue the names of all nodes in the queue
     */
    record Listing(Node own, List<String> queue) {}

    /** The full path of a node in this queue. */
    String path(String child) {
        return queue + "/" + child;
    }

    /** The path of the queue's own node. */
    String queue() {
        return queue;
    }

    /** The node of this entry, or null if its creation is not confirmed yet. */
    synchronized @Nullable Node known() {
        return node;
    }

    /** Records that the request has got the mutex with this entry, so nothing is ahead of it. */
    synchronized void hasMutex() {
        hasMutex = true;
    }

    /** Records that the caller has deleted all nodes of this entry except {@link #known}. */
    synchronized void duplicatesDeleted() {
        mayHaveDuplicate = false;
    }

    /**
     * Returns the nodes that belong to this entry. There are several if Curator has retried the creation.
     *
     * @param listed the names of all nodes in the queue
     */
    List<String> own(List<String> listed) {
        return listed.stream().filter(each -> each.startsWith(prefix)).toList();
    }

    // ---- creation ---------------------------------------------------------------------------------------------------

    /**
     * Lists the queue. Creates the node of this entry first if it does not exist.
     *
     * <p>A request is retried if its answer is late. The second call then waits for all attempts of the first one. If
     * the calls took turns, each would always be at its first attempt, and neither would create a missing queue.
     */
    CompletableFuture<Listing> list() {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        CompletableFuture<Void> other = null;
        boolean certain;
        synchronized (this) {
            if (node == null && creator.isDone()) {
                creator = ended;
            } else if (node == null) {
                other = creator;
            }
            certain = !uncertain || node != null;
        }
        if (other != null) {
            return other.thenCompose(done -> list());
        }
        return (certain ? listOrCreate() : findOrCreate()).whenComplete((listing, failure) -> ended.complete(null));
    }

    private CompletableFuture<Listing> listOrCreate() {
        Node known = known();
        return known == null
                ? create(1)
                : calls.listCurrentOrEmpty(queue).thenApply(listed -> new Listing(known, listed));
    }

    /**
     * Lists the queue once more for an entry that exists. The answer can be old: it may contain entries that have left
     * the queue, but it contains all that are ahead. Use {@link #list} if it is not certain that the session is alive.
     */
    CompletableFuture<Listing> listAgain(Node known) {
        return calls.list(queue).thenCompose(listing -> withOwn(known, listing));
    }

    private CompletableFuture<Listing> findOrCreate() {
        return findOwn().thenCompose(own -> {
            if (own.isEmpty()) {
                return create(1);
            }
            String path = path(own.get(0));
            return calls.stat(path).thenCompose(event -> {
                if (code(event) != Code.OK) {
                    return refused(event);
                }
                synchronized (this) {
                    if (node == null) {
                        node = Node.of(path, event.getStat());
                    }
                }
                return listOrCreate();
            });
        });
    }

    private CompletableFuture<Listing> create(int attempt) {
        CompletableFuture<Void> settled = new CompletableFuture<>();
        synchronized (this) {
            if (creationForbidden) {
                return CompletableFuture.failedFuture(new IllegalStateException("this lock request was abandoned"));
            }
            creation = settled;
            mayHaveDuplicate = true;
        }
        if (attempt == 2) {
            // The entry is created without waiting for this answer, to save a round trip. If the queue's parents are
            // also missing, the queue may be created too late for the entry. The next attempt then waits.
            var _ = createQueue();
        }
        boolean queueWasMissing = attempt > 1;
        CompletableFuture<CuratorEvent> creating =
                calls.createEntry(path(prefix), event -> compareWithLast(event, queueWasMissing));
        CompletableFuture<CuratorEvent> listing =
                queueWasMissing || free.isProbablyFree(queue) ? null : calls.list(queue);
        return creating.whenComplete((event, failure) -> {
                    onCreated(event);
                    settled.complete(null);
                })
                .thenCompose(event -> switch (code(event)) {
                    case OK -> afterCreation(event, listing);
                    case NONODE -> attempt < CREATIONS ? createBoth(attempt + 1) : refused(event);
                    default -> refused(event);
                });
    }

    private CompletableFuture<Listing> createBoth(int attempt) {
        return attempt == 2
                ? create(attempt)
                : createQueue()
                        .thenCompose(event -> code(event) == Code.OK || code(event) == Code.NODEEXISTS
                                ? create(attempt)
                                : refused(event));
    }

    private CompletableFuture<CuratorEvent> createQueue() {
        CompletableFuture<CuratorEvent> created = calls.createQueue(queue);
        synchronized (this) {
            queueCreated = true;
            queueCreation = CompletableFuture.allOf(queueCreation, created);
        }
        return created;
    }

    private synchronized void onCreated(@Nullable CuratorEvent event) {
        if (event != null && code(event) == Code.OK) {
            node = Node.of(event.getName(), event.getStat());
        } else {
            uncertain |= event == null || !NOT_CREATED.contains(code(event));
        }
    }

    private void compareWithLast(CuratorEvent event, boolean queueWasMissing) {
        if (code(event) == Code.OK) {
            boolean first = free.created(queue, Node.of(event.getName(), event.getStat()), queueWasMissing);
            synchronized (this) {
                certainlyFirst = first;
            }
        }
    }

    private synchronized boolean isCertainlyFirst() {
        return certainlyFirst;
    }

    /**
     * Lists the queue after the creation of the entry, unless the entry is certainly the first.
     *
     * @param sent a listing that was sent with the creation; null if there is none
     */
    private CompletableFuture<Listing> afterCreation(
            CuratorEvent created, @Nullable CompletableFuture<CuratorEvent> sent) {
        Node own = Node.of(created.getName(), created.getStat());
        if (isCertainlyFirst()) {
            return CompletableFuture.completedFuture(new Listing(own, List.of(own.name())));
        }
        CompletableFuture<CuratorEvent> listing = sent == null ? calls.list(queue) : sent;
        return listing.thenCompose(listed -> withOwn(own, listed));
    }

    /**
     * If Curator has retried the creation or uses another server, the listing may be too old and not contain the node.
     * In this case, lists the queue again.
     */
    private CompletableFuture<Listing> withOwn(Node own, CuratorEvent listing) {
        return code(listing) == Code.OK && listing.getChildren().contains(own.name())
                ? CompletableFuture.completedFuture(new Listing(own, listing.getChildren()))
                : calls.listCurrentOrEmpty(queue).thenApply(again -> new Listing(own, again));
    }

    private <T> CompletableFuture<T> refused(CuratorEvent event) {
        return CompletableFuture.failedFuture(new Refusal(ZooKeeperCalls.failure(event, queue)));
    }

    private CompletableFuture<List<String>> findOwn() {
        return calls.listCurrentOrEmpty(queue).thenApply(this::own);
    }

    // ---- deletion ---------------------------------------------------------------------------------------------------

    /** Prevents all further creations. Completes when those that were already sent have succeeded or failed. */
    synchronized CompletableFuture<Void> forbidCreation() {
        creationForbidden = true;
        return CompletableFuture.allOf(creation, queueCreation);
    }

    /** Deletes all nodes that may belong to this entry. Call {@link #forbidCreation} first. */
    CompletableFuture<Void> delete() {
        return delete(path -> calls.delete(path, event -> countDeletion(path, event))
                .thenCompose(event -> code(event) == Code.OK || code(event) == Code.NONODE
                        ? CompletableFuture.completedFuture(null)
                        : refused(event)));
    }

    private void countDeletion(String path, CuratorEvent event) {
        Node known;
        boolean hadMutex;
        synchronized (this) {
            known = node;
            hadMutex = hasMutex;
        }
        if (code(event) == Code.OK && known != null && path.endsWith(known.name())) {
            free.deleted(queue, known, hadMutex);
        }
    }

    /** As {@link #delete()}, but Curator retries failed deletions until the client is closed. */
    CompletableFuture<Void> deleteGuaranteed() {
        return delete(path -> calls.deleteGuaranteed(path).handle((event, failure) -> null));
    }

    private CompletableFuture<Void> delete(Function<String, CompletableFuture<Void>> delete) {
        Node known;
        boolean search;
        synchronized (this) {
            known = node;
            search = uncertain || mayHaveDuplicate;
        }
        if (search) {
            return findOwn()
                    .thenCompose(own -> own.isEmpty()
                            ? deleteUnusedQueue()
                            : CompletableFuture.allOf(
                                    own.stream().map(this::path).map(delete).toArray(CompletableFuture<?>[]::new)));
        }
        return known == null ? CompletableFuture.completedFuture(null) : delete.apply(path(known.name()));
    }

    /** Deletes a queue that this object has created but not used. ZooKeeper rejects this if the queue has entries. */
    private CompletableFuture<Void> deleteUnusedQueue() {
        synchronized (this) {
            if (!queueCreated) {
                return CompletableFuture.completedFuture(null);
            }
        }
        return calls.delete(queue).handle((event, failure) -> null);
    }
}
