package io.coordkit.ctl.settings;

import io.coordkit.ConfigurationException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.Profiles;

/**
 * Collects the documents that apply. Spring Boot's loader follows the imports, chooses the profiles and orders the
 * documents. This class tells it where to start, and rejects a result that depends on something coordctl cannot know.
 */
final class ConfigFiles {
    private static final String IMPORT = "spring.config.import";
    private static final String LOCATION = "spring.config.location";
    private static final String ADDITIONAL = "spring.config.additional-location";
    private static final String PLATFORM = "spring.main.cloud-platform";

    /** The location that stands for {@link #start}, because a location cannot express every name of a file. */
    private static final String START = "coordctl:start";

    private final ConfigSources given;
    private final Set<String> ignored;
    private final ConfigLocations locations;
    private final Set<SettingFile> loaded = new HashSet<>();

    /** All that were read, whether they apply or not. */
    private final List<ConfigSource> documents = new ArrayList<>();

    private List<Path> start;

    private ConfigFiles(List<Path> files, List<ConfigSource> overrides, Set<String> ignored) {
        this.given = new ConfigSources(overrides, List.of());
        this.ignored = ignored;
        List<String> names = given.list("spring.config.name");
        this.locations = new ConfigLocations(files, names.isEmpty() ? List.of("application") : names, ignored);
        this.start = files;
    }

    /**
     * Reads each file once, because it may be a pipe.
     *
     * @param overrides the sources that win over all files
     * @param looksAround whether to notice the files that Spring Boot would find by itself
     */
    static ConfigSources load(
            List<Path> files, List<ConfigSource> overrides, Set<String> ignored, boolean looksAround) {
        return new ConfigFiles(files, overrides, ignored).load(looksAround);
    }

    private ConfigSources load(boolean looksAround) {
        List<String> chosen = givenLocations(LOCATION);
        Map<String, String> forced = Map.of(
                IMPORT, String.join(",", givenLocations(IMPORT)),
                ADDITIONAL, String.join(",", givenLocations(ADDITIONAL)),
                LOCATION, chosen.isEmpty() ? START : START + "," + String.join(",", chosen));
        SpringLoader spring = SpringLoader.run(this, forced, given.all());
        List<String> profiles = spring.profiles();
        List<ConfigSource> files = new ArrayList<>(filesOf(spring, given));
        ConfigSources named = withOverrides(files, profiles);
        ProfileChecks.requireCertain(named);
        ProfileChecks.refuseMisspelt(profiles, documents, loaded, ignored);
        if (looksAround && chosen.isEmpty()) {
            for (NearbyFiles.Found file : new NearbyFiles(locations).find(profiles)) {
                files.addAll(file.isWeaker() ? files.size() : 0, possible(file.path(), named));
            }
        }
        ConfigSources sources = withOverrides(files, profiles);
        ProfileChecks.requireCertain(sources); // fails if a nearby file chooses other profiles
        // Spring has resolved these placeholders without the sources that the application may have.
        files.forEach(file ->
                file.get(IMPORT).filter(any -> file.doubt() == null).ifPresent(text -> sources.resolve(IMPORT, text)));
        if (sources.get(PLATFORM).isEmpty() && CloudPlatform.getActive(spring) == null) {
            documents.forEach(ConfigFiles::refuseUnknownPlatform);
        }
        return sources;
    }

    /** Leaves out a bare {@code optional:}, on which Spring fails without a message. */
    private List<String> givenLocations(String key) {
        return given.list(key).stream()
                .filter(location -> ConfigDataLocation.of(location.trim()) != null)
                .toList();
    }

    /** Returns the documents of a file that the application may have, and of its imports. */
    private List<ConfigSource> possible(Path file, ConfigSources certain) {
        if (ignored.contains(file.toString()) || loaded.contains(new SettingFile(file, "", null))) {
            return List.of();
        }
        start = List.of(file);
        Map<String, String> forced = Map.of(
                IMPORT,
                "",
                ADDITIONAL,
                "",
                LOCATION,
                START,
                ProfileChecks.ACTIVE,
                String.join(",", certain.profiles()));
        ConfigSource.Doubt doubt =
                new ConfigSource.Doubt(file.toString(), "name it with --config too, and the file that wins last");
        return filesOf(SpringLoader.run(this, forced, certain.all()), certain).stream()
                .map(document -> document.possible(doubt))
                .toList();
    }

    private static List<ConfigSource> filesOf(SpringLoader spring, ConfigSources before) {
        return spring.applied().stream()
                .filter(source -> !before.all().contains(source))
                .toList();
    }

    private ConfigSources withOverrides(List<ConfigSource> files, List<String> profiles) {
        return new ConfigSources(
                Stream.concat(given.all().stream(), files.stream()).toList(), profiles);
    }

    /** Returns the files of a location, or with profiles their variants such as {@code application-prod.yml}. */
    List<SettingFile> find(
            ConfigDataLocationResolverContext context, ConfigDataLocation location, @Nullable Profiles profiles) {
        if (!location.getValue().equals(START)) {
            // Spring leaves a placeholder that it cannot resolve. An optional location would then just be missing.
            return locations.find(given.resolve(IMPORT, location.toString()), context, profiles);
        }
        if (profiles == null) {
            return start.stream().map(file -> new SettingFile(file, "", null)).toList();
        }
        // NearbyFiles lists the variants of its files itself.
        return start.equals(locations.named()) ? locations.besideNamed(profiles.getAccepted()) : List.of();
    }

    ConfigData read(SettingFile file) {
        if (!loaded.add(file)) {
            return ConfigData.EMPTY;
        }
        List<ConfigSource> content = file.read(ignored);
        documents.addAll(content);
        ConfigData.Option[] options = file.profile() == null
                ? new ConfigData.Option[0]
                : new ConfigData.Option[] {ConfigData.Option.PROFILE_SPECIFIC};
        return new ConfigData(content.stream().map(SpringLoader::adapt).toList(), options);
    }

    /** coordctl runs in the application's pod on Kubernetes, but rarely on the application's machine elsewhere. */
    private static void refuseUnknownPlatform(ConfigSource document) {
        document.get("spring.config.activate.on-cloud-platform")
                .filter(platform -> !platform.equalsIgnoreCase("kubernetes"))
                .ifPresent(platform -> {
                    throw new ConfigurationException("Some settings apply only on the cloud platform '" + platform
                            + "', which coordctl cannot recognize. Add --set " + PLATFORM + "=" + platform
                            + ", or another platform");
                });
    }
}
