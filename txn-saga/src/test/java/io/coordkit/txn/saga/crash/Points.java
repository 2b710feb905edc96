package io.coordkit.txn.saga.crash;

import io.coordkit.txn.RefusedException;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The points that sagas pass in one process: before and after each call and each commit. A commit is named by the call
 * before it. For example, {@code coordinator.act1.commit2.before} is before the second commit after the action of step
 * 1.
 *
 * <p>The first thread that reaches the point of its saga leaves a file, and stops. So one kill hits many sagas, each at
 * another point. Thread-safe.
 */
final class Points implements WatchedCommits.Watcher {
    /** The commits between a failed call and its retry are no points, because they depend on timing. */
    private static final String FAILED = "failed";

    private final String process;
    private final Path folder;
    private final Map<String, List<String>> passed = new ConcurrentHashMap<>();
    private final Map<String, Position> positions = new ConcurrentHashMap<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    private record Position(String call, int commits) {}

    Points(String process, Path folder) {
        this.process = process;
        this.folder = folder;
    }

    static boolean isReached(Path folder, Transfer saga) {
        return Files.exists(file(folder, saga).toPath());
    }

    private static File file(Path folder, Transfer saga) {
        return folder.resolve(saga.id().replace('/', '_')).toFile();
    }

    <T> T call(String saga, String name, Callable<T> call) throws Exception {
        positions.put(saga, new Position(name, 0));
        return between(saga, name, call);
    }

    @Override
    public <T extends @Nullable Object> T commit(String saga, Callable<T> commit) throws Exception {
        Position now = positions.merge(
                saga, new Position("start", 1), (last, first) -> new Position(last.call(), last.commits() + 1));
        return between(saga, now.call() + ".commit" + now.commits(), commit);
    }

    private <T extends @Nullable Object> T between(String saga, String name, Callable<T> work) throws Exception {
        pass(saga, process + "." + name + ".before");
        try {
            T result = work.call();
            pass(saga, process + "." + name + ".after");
            return result;
        } catch (RefusedException e) {
            pass(saga, process + "." + name + ".after");
            throw e;
        } catch (Exception e) { // for example, the participant has not started yet
            positions.put(saga, new Position(FAILED, 0));
            throw e;
        }
    }

    private void pass(String id, String point) {
        passed.computeIfAbsent(id, any -> new CopyOnWriteArrayList<>()).add(point);
        Transfer saga = Transfer.of(id);
        try {
            if (saga.point().equals(point) && file(folder, saga).createNewFile()) {
                released.join();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    List<String> passedBy(Transfer saga) {
        return passed.getOrDefault(saga.id(), List.of()).stream()
                .filter(point -> !point.contains(FAILED))
                .toList();
    }

    /** Lets the stopped threads continue. */
    void release() {
        released.complete(null);
    }
}
