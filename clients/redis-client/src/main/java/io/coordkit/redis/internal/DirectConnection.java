package io.coordkit.redis.internal;

import io.coordkit.redis.internal.RedisConnection.ScriptForm;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * A connection to one primary. It sends commands in the order of the calls, follows no redirect, and does not rename
 * keys. Calls fail like those of a {@link RedisConnection}. The reason for a redirect is the server's error, such as
 * {@code MOVED 3999 10.0.0.2:6379}; the slot may be missing. No method blocks.
 */
public interface DirectConnection {

    /** How long a primary may take to answer, including the usual time for which it waits for its replicas. */
    Duration ANSWER_LIMIT = Duration.ofSeconds(2);

    /** How long a primary may take to answer if it waits this long for its replicas. */
    static Duration answerLimit(Duration replicaTimeout) {
        return ANSWER_LIMIT.minus(AcknowledgedCalls.REPLICA_TIMEOUT).plus(replicaTimeout);
    }

    CompletionStage<List<Object>> eval(ScriptForm form, String script, List<String> keys, List<String> arguments);

    /** Sends {@code ASKING}, so that the next command may use a slot that is moving to this primary. */
    void asking();

    /** Sends {@code WAIT}, and returns how many replicas have acknowledged the earlier writes of this socket. */
    CompletionStage<Long> awaitReplicas(int replicas, Duration timeout);

    /** Whether the first socket is still open. Once false, it stays false, even if the client library reconnects. */
    boolean isIntact();

    /** Completes when the client library can shut down without a warning about this connection. */
    CompletionStage<?> close();
}
