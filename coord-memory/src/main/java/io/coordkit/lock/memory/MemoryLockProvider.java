package io.coordkit.lock.memory;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.Setting;
import io.coordkit.config.internal.StoreSetting;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.logging.LogText;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.lock.spi.LockBackendProvider;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Opens lock stores with URIs of the form {@code memory:NAME}. All clients in a JVM that use the same name share a
 * store. The setting {@code era-file} names the file that counts the starts of the store; see {@link MemoryLocks}. All
 * clients of a store must use the same file.
 */
class MemoryLockProvider extends PartContext.Aware implements LockBackendProvider {
    /**
     * The stores of this JVM, by name. They are kept until the JVM ends. Otherwise, a store would begin with low tokens
     * again after its last client was closed.
     */
    private static final Map<String, Shared> STORES = new ConcurrentHashMap<>();

    private record Shared(MemoryLocks locks, @Nullable Path eraFile) {}

    /** The public class that {@link java.util.ServiceLoader} needs. Other packages cannot name it. */
    public static final class Service extends MemoryLockProvider {}

    @Override
    public Set<String> schemes() {
        return Set.of("memory");
    }

    @Override
    public LockBackend open(URI uri, Settings settings) {
        String name = uri.getSchemeSpecificPart();
        if (!uri.isOpaque() || name.isBlank() || uri.getFragment() != null) {
            throw new ConfigurationException(
                    "Memory URI must look like memory:NAME, was '" + LogText.excerpt(uri) + "'");
        }
        Path eraFile = StoreSetting.ERA_FILE
                .find(settings)
                .map(file -> Path.of(file).toAbsolutePath().normalize())
                .orElse(null);
        if (context().isCheck()) {
            return start(name, null).backend(); // the file counts real starts only
        }
        String eraKey = StoreSetting.ERA_FILE.name();
        Shared shared = STORES.computeIfAbsent(
                name, key -> new Shared(Setting.naming(settings, eraKey, () -> start(key, eraFile)), eraFile));
        if (!Objects.equals(shared.eraFile(), eraFile)) {
            throw new ConfigurationException("Lock store memory:" + name + " is already open "
                    + describe(shared.eraFile()) + ", so it cannot be opened " + describe(eraFile));
        }
        return shared.locks().backend();
    }

    private static MemoryLocks start(String name, @Nullable Path eraFile) {
        int era = eraFile == null ? 0 : StartCountFile.raise(eraFile);
        return new MemoryLocks(new MemoryStore(name, System::nanoTime, era), null);
    }

    private static String describe(@Nullable Path eraFile) {
        return eraFile == null ? "without era-file" : "with era-file " + eraFile;
    }
}
