package io.coordkit.testkit.id;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.id.IdGenerator;
import io.coordkit.id.IdGeneratorProvider;
import io.coordkit.observe.CoordObserver;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.UUID;

/**
 * Tests an ID generator that is opened from configuration settings, which name its type and its store. It must pass the
 * same rules as every ID generator.
 */
public abstract class ConfiguredIdsContract extends IdGeneratorContract {
    private static final String WORKER_STORE = "worker-store";
    private static final String TAG_WITH_WORKERS = "contract:" + UUID.randomUUID();

    private final String type;
    private final Map<String, String> settings;

    /**
     * Creates the test of one type of generator.
     *
     * @param type the value of {@code coordkit.ids.<tag>.type}
     * @param settings the other settings below {@code coordkit.ids.<tag>}, which name the store
     */
    protected ConfiguredIdsContract(String type, Map<String, String> settings) {
        super(settings.containsKey(WORKER_STORE) ? TAG_WITH_WORKERS : "contract:" + UUID.randomUUID());
        this.type = type;
        this.settings = Map.copyOf(settings);
    }

    /**
     * Settings for snowflake IDs whose worker IDs come from the given store. The window and the maximum wait are
     * long, to allow for a busy machine.
     */
    protected static Map<String, String> workersFrom(String store) {
        return Map.of(WORKER_STORE, store, "window", "PT10S", "borrow", "PT1S", "patience", "PT1M");
    }

    @Override
    protected final IdGenerator open(String tag) {
        try {
            return provider().open(tag, new Settings("", settings), CoordObserver.NONE);
        } catch (ConfigurationException e) {
            // A provider reports an invalid tag as an invalid setting. The rules expect the exception that caused this.
            throw e.getCause() instanceof IllegalArgumentException refused ? refused : e;
        }
    }

    private IdGeneratorProvider provider() {
        return ServiceLoader.load(IdGeneratorProvider.class).stream()
                .map(ServiceLoader.Provider::get)
                .filter(provider -> provider.type().equals(type))
                .findFirst()
                .orElseThrow(
                        () -> new IllegalStateException("No module on the class path provides ids of type " + type));
    }
}
