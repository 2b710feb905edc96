package io.coordkit.lock.zookeeper;

import io.coordkit.lock.zookeeper.QueueNode.Node;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Recognizes entries that are the first of their queue, without a listing of the queue. This works if no other client
 * has used the lock since this client had it.
 *
 * <h2>Why an entry is the first</h2>
 *
 * ZooKeeper numbers the entries of a queue in the order of their creation. Suppose that this client had a mutex with
 * entry <i>n</i>, and has deleted that entry. Everything ahead of <i>n</i> was gone when the client got the mutex. If
 * the client's next entry has the number <i>n</i> + 1, then no entry was created between the two. So it is the first.
 *
 * <p>But ZooKeeper deletes empty queues, and a queue that is created again counts from 0. Other clients must then have
 * created entries 0 to <i>n</i>, after they have created the queue. That takes at least <i>n</i> + 2 transactions. The
 * transaction IDs of this client's two entries show how many transactions there were from one to the other. Those that
 * this client has made for other entries are subtracted. If fewer than <i>n</i> + 2 remain, the queue is still the same.
 * IDs can only be compared within one epoch, which is the upper half of the ID, and within one session.
 *
 * <p>Entry 0 is also the first, if the queue did not exist shortly before.
 *
 * <p>Thread-safe. {@link #created} and {@link #deleted} must be called in the order in which ZooKeeper has answered.
 */
final class FreeQueues {
    private static final int MAX_QUEUES = 4_096;
    private static final int OFTEN = 2;

    private final Map<String, Last> queues = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Last> eldest) {
            return size() > MAX_QUEUES;
        }
    };

    private long session;
    private long transactions;

    /**
     * The latest entry of this client in a queue.
     *
     * @param transactions the value of the counter when the entry was created
     * @param left whether this client had the mutex with this entry, and has deleted the entry
     * @param timesFree how many entries in succession were recognized as the first of the queue
     */
    private record Last(int sequence, long czxid, long transactions, boolean left, int timesFree) {
        boolean isJustBefore(int nextSequence, long nextCzxid, long nextTransactions) {
            long byOthers = nextCzxid - czxid - (nextTransactions - transactions);
            return left && nextSequence == sequence + 1 && nextCzxid >>> 32 == czxid >>> 32 && byOthers < sequence + 2L;
        }

        Last asLeft() {
            return new Last(sequence, czxid, transactions, true, timesFree);
        }
    }

    /** Whether the next entry in this queue will probably be recognized as the first, so that no listing is needed. */
    synchronized boolean isProbablyFree(String queue) {
        Last last = queues.get(queue);
        return last != null && last.timesFree() >= OFTEN;
    }

    /**
     * Records an entry that this client has created. Returns true if it is certainly the first of its queue.
     *
     * @param queueWasMissing whether the queue did not exist when this client tried to create the entry before
     */
    synchronized boolean created(String queue, Node entry, boolean queueWasMissing) {
        if (entry.session() != session) {
            session = entry.session();
            transactions = 0;
            queues.clear();
        }
        transactions++;
        int sequence = ZooKeeperPaths.sequence(entry.name());
        Last last = queues.get(queue);
        boolean first = (queueWasMissing && sequence == 0)
                || (last != null && last.isJustBefore(sequence, entry.czxid(), transactions));
        int timesFree = first ? Math.min(OFTEN, last == null ? 1 : last.timesFree() + 1) : 0;
        queues.put(queue, new Last(sequence, entry.czxid(), transactions, false, timesFree));
        return first;
    }

    /**
     * Records that this client has deleted an entry.
     *
     * @param hadMutex whether this client had the mutex with this entry
     */
    synchronized void deleted(String queue, Node entry, boolean hadMutex) {
        if (entry.session() == session) {
            transactions++;
            Last last = queues.get(queue);
            if (hadMutex && last != null && last.czxid() == entry.czxid()) {
                queues.put(queue, last.asLeft());
            }
        }
    }
}
