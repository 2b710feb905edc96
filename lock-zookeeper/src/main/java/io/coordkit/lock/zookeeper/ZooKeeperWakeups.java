package io.coordkit.lock.zookeeper;

import static io.coordkit.lock.zookeeper.ZooKeeperCalls.code;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.CuratorWatcher;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.framework.state.ConnectionStateListener;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher.Event.EventType;

/**
 * Wakes each waiting lock request when the entry ahead of it leaves the queue. ZooKeeper's watches report the deletion
 * of that entry's node.
 *
 * <p>All requests use the same watcher object, and ZooKeeper's client registers an object only once per node. So a
 * thousand attempts to get a held lock leave only one watch, which ends when the holder's node is deleted.
 *
 * <p>Watches survive an interrupted connection, but not the end of the session. So when a new session begins, all
 * waiting requests are woken, and they set new watches. Thread-safe.
 */
final class ZooKeeperWakeups implements CuratorWatcher, ConnectionStateListener {
    private final ZooKeeperCalls calls;
    private final ZooKeeperSession session;
    private final Map<String, Set<Runnable>> waiting = new ConcurrentHashMap<>();
    private final AtomicBoolean incomplete = new AtomicBoolean();
    private final AtomicLong watchedIn;

    ZooKeeperWakeups(ZooKeeperCalls calls, ZooKeeperSession session) {
        this.calls = calls;
        this.session = session;
        this.watchedIn = new AtomicLong(session.id());
    }

    /** Runs {@code wake} when the node is deleted. Runs it at once if the node does not exist. */
    void watch(String path, Runnable wake) {
        waiting.compute(path, (key, wakes) -> {
            Set<Runnable> all = wakes == null ? ConcurrentHashMap.newKeySet() : wakes;
            all.add(wake);
            return all;
        });
        var _ = calls.watch(path, this).whenComplete((event, failure) -> {
            if (failure != null || code(event) != Code.OK) {
                if (failure == null && code(event) == Code.NONODE) {
                    fire(path); // deleted before the watch was set
                } else {
                    incomplete.set(true);
                }
            }
        });
    }

    /** Cancels a call of {@link #watch}, so that {@code wake} does not run any more. */
    void remove(String path, Runnable wake) {
        waiting.computeIfPresent(path, (key, wakes) -> {
            wakes.remove(wake);
            return wakes.isEmpty() ? null : wakes;
        });
    }

    private void fire(String path) {
        Set<Runnable> due = waiting.remove(path);
        if (due != null) {
            due.forEach(Runnable::run);
        }
    }

    @Override
    public void process(WatchedEvent event) {
        if (event.getType() != EventType.None) {
            fire(event.getPath());
        }
    }

    @Override
    public void stateChanged(CuratorFramework curator, ConnectionState state) {
        if (state == ConnectionState.RECONNECTED) {
            long now = session.id();
            boolean newSession = watchedIn.getAndSet(now) != now;
            if (incomplete.getAndSet(false) || newSession) {
                Set.copyOf(waiting.keySet()).forEach(this::fire);
            }
        }
    }
}
