package io.coordkit.txn.twophase;

import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.txn.twophase.internal.database.CoordinatorOptions;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Opens all databases of a coordinator at the same time, because each of them may take as long as its answer timeout.
 */
final class DatabaseOpener {
    private DatabaseOpener() {}

    /**
     * Opens all databases. If one of them fails, removes the names that this start has stored in the databases, and
     * throws the first failure.
     *
     * @param schemas the settings for the schemas of Coordkit's tables, by the name of the database
     * @param logIdentity the random ID of the coordinator's transaction log
     * @param opened gets each database that could be opened, by name; the caller closes them, also after a failure
     */
    static void openAll(
            Collection<XaDatabase> databases,
            Map<String, String> schemas,
            String logIdentity,
            CoordinatorOptions options,
            PartContext context,
            Map<String, OpenDatabase> opened) {
        Threads threads = Threads.ofOpener();
        List<CompletableFuture<Void>> opening = databases.stream()
                .map(database -> CompletableFuture.runAsync(
                        () -> opened.put(
                                database.name(),
                                OpenDatabase.openWhenAvailable(
                                        database,
                                        logIdentity,
                                        Optional.ofNullable(schemas.get(database.name())),
                                        options,
                                        context)),
                        task -> threads.start("coordkit-2pc-open-" + database.name(), task)))
                .toList();
        List<RuntimeException> failures = new ArrayList<>();
        for (CompletableFuture<Void> each : opening) {
            try {
                each.join();
            } catch (CompletionException e) {
                failures.add(e.getCause() instanceof RuntimeException failure ? failure : e);
            }
        }
        if (!failures.isEmpty()) {
            opened.values().forEach(OpenDatabase::withdrawName);
            throw failures.get(0);
        }
    }
}
