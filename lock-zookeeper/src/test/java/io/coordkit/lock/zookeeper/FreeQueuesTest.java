package io.coordkit.lock.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.zookeeper.QueueNode.Node;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("platform")
class FreeQueuesTest {
    private static final long SESSION = 7;
    private static final String QUEUE = "/queue";

    private final FreeQueues queues = new FreeQueues();

    private static Node entry(int sequence, long czxid) {
        return entry(sequence, czxid, SESSION);
    }

    private static Node entry(int sequence, long czxid, long session) {
        return new Node("client-1_%010d".formatted(sequence), czxid, session);
    }

    private boolean isFirst(Node entry) {
        return queues.created(QUEUE, entry, false);
    }

    /** Entry 10, created by transaction 100, has had the mutex. */
    private void useMutex() {
        useMutex(entry(10, 100));
    }

    private void useMutex(Node entry) {
        var _ = isFirst(entry);
        queues.deleted(QUEUE, entry, true);
    }

    @Test
    void nextNumber_isFirst() {
        useMutex();
        assertThat(isFirst(entry(11, 102))).isTrue();
    }

    @Test
    void numberAfterAnotherClient_isNotFirst() {
        useMutex();
        assertThat(isFirst(entry(12, 103))).isFalse();
    }

    @Test
    void nextNumberInRecreatedQueue_isNotFirst() {
        useMutex();
        // Deletion of entry 10 and of the queue, creation of the queue and of entries 0 to 11.
        assertThat(isFirst(entry(11, 100 + 3 + 12))).isFalse();
    }

    @Test
    void ownTransactionsInOtherQueues_areNotCounted() {
        useMutex();
        for (int i = 0; i < 50; i++) {
            Node other = entry(i, 102 + 2 * i);
            var _ = queues.created("/other", other, false);
            queues.deleted("/other", other, false);
        }
        assertThat(isFirst(entry(11, 202))).isTrue();
    }

    @Test
    void nextNumberAfterWaitingInVain_isNotFirst() {
        Node waiter = entry(10, 100);
        var _ = isFirst(waiter);
        queues.deleted(QUEUE, waiter, false);
        assertThat(isFirst(entry(11, 102))).isFalse();
    }

    @Test
    void nextNumberBeforeTheRelease_isNotFirst() {
        Node holder = entry(10, 100);
        var _ = isFirst(holder);
        assertThat(isFirst(entry(11, 101))).isFalse();
        queues.deleted(QUEUE, holder, true);
        assertThat(isFirst(entry(12, 103))).isFalse();
    }

    @Test
    void nextNumberInAnotherSession_isNotFirst() {
        useMutex();
        assertThat(isFirst(entry(11, 102, SESSION + 1))).isFalse();
    }

    @Test
    void nextNumberInAnotherEpoch_isNotFirst() {
        useMutex(entry(10, (1L << 32) - 1));
        assertThat(isFirst(entry(11, (1L << 32) + 1))).isFalse();
    }

    @Test
    void numberZero_isFirstOnlyIfTheQueueWasMissing() {
        assertThat(queues.created("/missing", entry(0, 100), true)).isTrue();
        assertThat(queues.created("/existing", entry(0, 101), false)).isFalse();
        assertThat(queues.created("/used meanwhile", entry(1, 102), true)).isFalse();
    }

    @Test
    void queue_isProbablyFreeAfterTwoFirstEntries() {
        useMutex();
        useMutex(entry(11, 102));
        assertThat(queues.isProbablyFree(QUEUE)).isFalse();
        useMutex(entry(12, 104));
        assertThat(queues.isProbablyFree(QUEUE)).isTrue();
        useMutex(entry(14, 108));
        assertThat(queues.isProbablyFree(QUEUE)).isFalse();
    }
}
