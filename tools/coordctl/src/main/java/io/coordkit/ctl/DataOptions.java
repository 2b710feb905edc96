package io.coordkit.ctl;

import io.coordkit.txn.internal.StoredValues;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options by which an operator asks for the application's own data of an item, as a mixin. */
final class DataOptions {
    @Option(
            names = "--data",
            description = "Also print the requests, input, results or message. They may contain personal data.")
    private boolean prints;

    @Option(
            names = "--save-data",
            paramLabel = "FOLDER",
            description = "Save each request, input, result or message to a new file in this folder.")
    private @Nullable Path folder;

    /** Writes the files, if any. Empty if no option asks for the data. */
    Optional<ItemData> read(StoredValues store, String key) {
        if (!prints && folder == null) {
            return Optional.empty();
        }
        return Optional.of(ItemData.of(store.values(key), prints, Optional.ofNullable(folder)));
    }
}
