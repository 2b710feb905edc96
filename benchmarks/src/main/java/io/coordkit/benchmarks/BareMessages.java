package io.coordkit.benchmarks;

import io.lettuce.core.RedisClient;
import io.lettuce.core.api.async.RedisAsyncCommands;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Clients of Lettuce that send each other messages through Redis, one message at a time. If the waiters of a lock get it
 * in turn, each hand-over needs at least one such message. So no such lock can be faster. Used by one thread at a time.
 */
final class BareMessages implements AutoCloseable {
    private final List<RedisClient> clients = new ArrayList<>();
    private final List<RedisAsyncCommands<String, String>> senders = new ArrayList<>();
    private final Semaphore arrived = new Semaphore(0);
    private int turn;

    BareMessages(String uri, int count) {
        for (int i = 0; i < count; i++) {
            RedisClient client = RedisClient.create(uri);
            clients.add(client);
            senders.add(client.connect().async());
            StatefulRedisPubSubConnection<String, String> listening = client.connectPubSub();
            listening.addListener(new RedisPubSubAdapter<>() {
                @Override
                public void message(String channel, String message) {
                    arrived.release();
                }
            });
            listening.sync().subscribe("turn:" + i);
        }
    }

    /** The first thread sends the messages. The others sleep, like the waiters of a lock. */
    Rounds.Work of(int thread) {
        return new Rounds.Work() {
            @Override
            public void once() throws InterruptedException {
                if (thread == 0) {
                    passOn();
                } else {
                    TimeUnit.MILLISECONDS.sleep(5);
                }
            }

            @Override
            public boolean counts() {
                return thread == 0;
            }
        };
    }

    private void passOn() throws InterruptedException {
        RedisAsyncCommands<String, String> sender = senders.get(turn);
        turn = (turn + 1) % senders.size();
        var _ = sender.publish("turn:" + turn, "yours");
        if (!arrived.tryAcquire(Pair.WAIT.toSeconds(), TimeUnit.SECONDS)) {
            throw new IllegalStateException("A message did not arrive within " + Pair.WAIT);
        }
    }

    @Override
    public void close() {
        clients.forEach(RedisClient::shutdown);
    }
}
