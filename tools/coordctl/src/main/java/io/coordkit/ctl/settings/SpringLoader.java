package io.coordkit.ctl.settings;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.logging.SecretMasking;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.bootstrap.BootstrapRegistry.InstanceSupplier;
import org.springframework.boot.bootstrap.DefaultBootstrapContext;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.config.ConfigDataException;
import org.springframework.boot.context.config.InactiveConfigDataAccessException;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.DefaultResourceLoader;

/** One run of Spring Boot's loader, on an environment that has only the given sources. */
final class SpringLoader extends AbstractEnvironment {
    /** {@link ConfigLocations} rejects missing files with a remedy. Older Spring Boots allow any name of a profile. */
    private static final Map<String, String> LENIENT =
            Map.of("spring.config.on-not-found", "ignore", "spring.profiles.validate", "false");

    private static final class Document extends MapPropertySource {
        /** Matches what makes a name unique. */
        static final String SUFFIX = " [0-9a-f-]{36}";

        final ConfigSource content;

        Document(ConfigSource content) {
            // Spring keeps only one source for each name.
            super(content.name() + " " + UUID.randomUUID(), new HashMap<>(content.written()));
            this.content = content;
        }
    }

    private SpringLoader() {}

    /**
     * @param forced Spring's settings that say what to load. They win over the sources
     * @param sources the first one wins
     */
    static SpringLoader run(ConfigFiles files, Map<String, String> forced, List<ConfigSource> sources) {
        SpringLoader environment = new SpringLoader();
        Map<String, Object> first = new HashMap<>(forced);
        first.putAll(LENIENT);
        environment.getPropertySources().addLast(new MapPropertySource("coordctl", first));
        sources.stream()
                .filter(source -> source.doubt() == null)
                .forEach(source -> environment.getPropertySources().addLast(adapt(source)));
        DefaultBootstrapContext context = new DefaultBootstrapContext();
        context.register(ConfigFiles.class, InstanceSupplier.of(files));
        try {
            ConfigDataEnvironmentPostProcessor.applyTo(environment, new DefaultResourceLoader(), context);
        } catch (BindException | ConfigDataException | IllegalArgumentException | IllegalStateException e) {
            // Other causes can quote a value.
            Throwable shown = e.getCause() instanceof InactiveConfigDataAccessException inactive ? inactive : e;
            String message = String.valueOf(shown.getMessage()).replaceAll(Document.SUFFIX, "");
            throw new ConfigurationException("Spring Boot rejects these settings: " + SecretMasking.hide(message));
        }
        return environment;
    }

    static PropertySource<?> adapt(ConfigSource source) {
        return source.isEnvironment()
                ? new SystemEnvironmentPropertySource(
                        StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME, new HashMap<>(source.written()))
                : new Document(source);
    }

    /** Returns the sources that apply, without the variables. The first one wins. */
    List<ConfigSource> applied() {
        return getPropertySources().stream()
                .filter(Document.class::isInstance)
                .map(source -> ((Document) source).content)
                .toList();
    }

    /** Returns at least one profile. The files of later ones win. */
    List<String> profiles() {
        return List.of(getActiveProfiles().length > 0 ? getActiveProfiles() : getDefaultProfiles());
    }

    /** As in a Spring Boot application, only the loader sets the profiles. */
    @Override
    protected @Nullable String doGetActiveProfilesProperty() {
        return null;
    }

    @Override
    protected @Nullable String doGetDefaultProfilesProperty() {
        return null;
    }
}
