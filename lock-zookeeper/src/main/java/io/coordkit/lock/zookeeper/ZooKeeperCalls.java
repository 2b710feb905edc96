package io.coordkit.lock.zookeeper;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.BackgroundCallback;
import org.apache.curator.framework.api.CuratorEvent;
import org.apache.curator.framework.api.CuratorWatcher;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.common.ZKConfig;
import org.apache.zookeeper.data.Stat;

/**
 * Calls ZooKeeper through Curator and returns the answers as futures. The futures complete on Curator's threads, after
 * Curator's last attempt.
 *
 * <p>ZooKeeper executes and answers the calls on one connection in the order in which they were sent. Thread-safe.
 */
final class ZooKeeperCalls {
    private static final byte[] NO_DATA = new byte[0]; // Curator's default is the client's address

    private final CuratorFramework curator;

    ZooKeeperCalls(CuratorFramework curator) {
        this.curator = curator;
    }

    /**
     * Creates an entry in a queue. ZooKeeper adds a sequence number to its name.
     *
     * @param answered is called with the answer before the future completes, in the order of ZooKeeper's answers
     */
    CompletableFuture<CuratorEvent> createEntry(String prefix, Consumer<CuratorEvent> answered) {
        return call(
                answered,
                answer -> curator.create()
                        .withMode(CreateMode.EPHEMERAL_SEQUENTIAL)
                        .inBackground(answer)
                        .forPath(prefix, NO_DATA));
    }

    /** Creates the node of a queue and its parents if they do not exist. */
    CompletableFuture<CuratorEvent> createQueue(String path) {
        return call(answer -> curator.create()
                .creatingParentContainersIfNeeded()
                .withMode(CreateMode.CONTAINER)
                .inBackground(answer)
                .forPath(path, NO_DATA));
    }

    /** Lists the nodes of a queue. The server to which the client is connected answers, and its data may be old. */
    CompletableFuture<CuratorEvent> list(String path) {
        return call(answer -> curator.getChildren().inBackground(answer).forPath(path));
    }

    /** Reads the status of a node. The server to which the client is connected answers, and its data may be old. */
    CompletableFuture<CuratorEvent> stat(String path) {
        return call(answer -> curator.checkExists().inBackground(answer).forPath(path));
    }

    /**
     * Reads the data and the status of a node. The server to which the client is connected answers, and its data may be
     * old.
     */
    CompletableFuture<CuratorEvent> read(String path) {
        return call(answer -> curator.getData().inBackground(answer).forPath(path));
    }

    /** Replaces the data of a node and returns its new status. */
    CompletableFuture<CuratorEvent> write(String path, byte[] data) {
        return call(answer -> curator.setData().inBackground(answer).forPath(path, data));
    }

    /** Watches an existing node. If the node does not exist, the answer says so, and no watch is created. */
    CompletableFuture<CuratorEvent> watch(String path, CuratorWatcher watcher) {
        return call(answer ->
                curator.getData().usingWatcher(watcher).inBackground(answer).forPath(path));
    }

    /**
     * Replaces the data of a node, if another node exists.
     *
     * @return the new status of the written node
     */
    CompletableFuture<Stat> writeIfExists(String required, String path, byte[] data) {
        return call(answer -> curator.transaction()
                        .inBackground(answer)
                        .forOperations(
                                curator.transactionOp().check().forPath(required),
                                curator.transactionOp().setData().forPath(path, data)))
                .thenApply(event ->
                        requireOk(event, required).getOpResults().get(1).getResultStat());
    }

    /**
     * Erases the data of a node, to read the leader's clock with {@link #timeOf}. ZooKeeper reports this clock only as
     * the time of a write.
     */
    CompletableFuture<CuratorEvent> touch(String path) {
        return write(path, NO_DATA);
    }

    /** Returns the time of a write in milliseconds since 1970. Throws an exception if the write has failed. */
    static long timeOf(CuratorEvent write, String path) {
        return requireOk(write, path).getStat().getMtime();
    }

    /** Deletes a node that has this version and creates a persistent node without data, or does neither. */
    CompletableFuture<CuratorEvent> replace(String deleted, int version, String created) {
        return call(answer -> curator.transaction()
                .inBackground(answer)
                .forOperations(
                        curator.transactionOp().delete().withVersion(version).forPath(deleted),
                        curator.transactionOp()
                                .create()
                                .withMode(CreateMode.PERSISTENT)
                                .forPath(created, NO_DATA)));
    }

    /** Deletes a node if it exists. Fails if the node may still exist. */
    CompletableFuture<Void> deleteIfPresent(String path) {
        return delete(path).thenAccept(event -> {
            if (code(event) != Code.NONODE) {
                requireOk(event, path);
            }
        });
    }

    /** Deletes a node. */
    CompletableFuture<CuratorEvent> delete(String path) {
        return delete(path, event -> {});
    }

    /**
     * Deletes a node.
     *
     * @param answered is called with the answer before the future completes, in the order of ZooKeeper's answers
     */
    CompletableFuture<CuratorEvent> delete(String path, Consumer<CuratorEvent> answered) {
        return call(answered, answer -> curator.delete().inBackground(answer).forPath(path));
    }

    /** Deletes a node. If this fails, Curator retries it until the client is closed. */
    CompletableFuture<CuratorEvent> deleteGuaranteed(String path) {
        return call(answer -> curator.delete().guaranteed().inBackground(answer).forPath(path));
    }

    /**
     * Sends a {@code sync} to ZooKeeper's leader. Answers to later calls then contain all changes up to this moment.
     */
    LeaderSync syncWithLeader() {
        return new LeaderSync(call(answer -> curator.sync().inBackground(answer).forPath("/")));
    }

    /** Lists the nodes of a queue with all changes up to this moment. A missing queue counts as empty. */
    CompletableFuture<List<String>> listCurrentOrEmpty(String path) {
        LeaderSync leader = syncWithLeader();
        return list(path)
                .thenCompose(leader::confirm)
                .thenApply(listing -> code(listing) == Code.NONODE ? List.of() : children(listing, path));
    }

    private static List<String> children(CuratorEvent listing, String path) {
        return requireOk(listing, path).getChildren();
    }

    /** Returns the size in bytes of the largest answer that this client accepts. */
    int largestAnswer() {
        try {
            return curator.getZookeeperClient()
                    .getZooKeeper()
                    .getClientConfig()
                    .getInt(ZKConfig.JUTE_MAXBUFFER, ZKClientConfig.CLIENT_MAX_PACKET_LENGTH_DEFAULT);
        } catch (Exception e) { // Curator declares Exception
            throw new CompletionException(e);
        }
    }

    /** Returns the answer to a call. Throws an exception if the call has failed. */
    static CuratorEvent requireOk(CuratorEvent event, String path) {
        if (code(event) != Code.OK) {
            throw new Refusal(failure(event, path));
        }
        return event;
    }

    static Code code(CuratorEvent event) {
        return Code.get(event.getResultCode());
    }

    static KeeperException failure(CuratorEvent event, String path) {
        return KeeperException.create(code(event), path);
    }

    /** An unchecked exception that contains ZooKeeper's checked exception, so that a future can fail with it. */
    static final class Refusal extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Refusal(KeeperException cause) {
            super(cause.getMessage(), cause);
        }
    }

    /**
     * The answer of ZooKeeper's leader to a {@code sync}. A server that has lost its leader still answers other calls
     * from memory, even if the client's session has already expired. So the answer to such a call is trusted only if
     * the leader has first answered a {@code sync}.
     *
     * @param sync the call to the leader
     */
    record LeaderSync(CompletableFuture<CuratorEvent> sync) {

        /**
         * Returns {@code event} if the leader has answered the {@code sync}. Fails otherwise.
         *
         * @param event the answer to a call that was sent after this {@code sync}
         */
        CompletableFuture<CuratorEvent> confirm(CuratorEvent event) {
            if (sync.isDone() && !sync.isCompletedExceptionally() && code(sync.join()) == Code.OK) {
                return CompletableFuture.completedFuture(event);
            }
            return CompletableFuture.failedFuture(
                    new Refusal(KeeperException.create(Code.CONNECTIONLOSS, "the leader's confirmation")));
        }
    }

    @FunctionalInterface
    private interface Call {
        void send(BackgroundCallback answer) throws Exception;
    }

    private static CompletableFuture<CuratorEvent> call(Call call) {
        return call(event -> {}, call);
    }

    private static CompletableFuture<CuratorEvent> call(Consumer<CuratorEvent> answered, Call call) {
        CompletableFuture<CuratorEvent> answer = new CompletableFuture<>();
        try {
            call.send((curator, event) -> {
                answered.accept(event);
                answer.complete(event);
            });
        } catch (Exception e) { // Curator declares Exception; it is passed to the caller
            answer.completeExceptionally(e);
        }
        return answer;
    }
}
