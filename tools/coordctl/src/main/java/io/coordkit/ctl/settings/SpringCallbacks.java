package io.coordkit.ctl.settings;

import java.util.List;
import java.util.Objects;
import org.springframework.boot.bootstrap.BootstrapContext;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.Profiles;
import org.springframework.core.Ordered;

/**
 * Takes every location before Spring Boot's own resolvers do, so that Spring opens no URL, no class path resource and no
 * file by itself. Spring finds this class in {@code META-INF/spring.factories}. It has no effect unless
 * {@link ConfigFiles} has started the loader.
 */
final class SpringCallbacks implements ConfigDataLocationResolver<SettingFile>, ConfigDataLoader<SettingFile>, Ordered {
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return context.getBootstrapContext().isRegistered(ConfigFiles.class);
    }

    @Override
    public List<SettingFile> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return files(context.getBootstrapContext()).find(context, location, null);
    }

    @Override
    public List<SettingFile> resolveProfileSpecific(
            ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles profiles) {
        return files(context.getBootstrapContext()).find(context, location, profiles);
    }

    @Override
    public ConfigData load(ConfigDataLoaderContext context, SettingFile file) {
        return files(context.getBootstrapContext()).read(file);
    }

    private static ConfigFiles files(BootstrapContext context) {
        return Objects.requireNonNull(context.get(ConfigFiles.class));
    }
}
