package io.coordkit.ctl.settings;

import io.coordkit.ConfigurationException;
import io.coordkit.config.internal.SpellingSuggestion;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Rejects active profiles that may not be those of the application. */
final class ProfileChecks {
    static final String ACTIVE = "spring.profiles.active";

    private static final String INCLUDE = "spring.profiles.include";
    private static final String GROUP = "spring.profiles.group";

    private ProfileChecks() {}

    /** Fails if the profiles depend on a missing variable, on the build, or on a source that the application may lack. */
    static void requireCertain(ConfigSources sources) {
        for (ConfigSource source : sources.all()) { // unlike other keys, this one adds up
            source.get(INCLUDE).ifPresent(text -> {
                source.requireCertain(INCLUDE);
                sources.resolve(INCLUDE, text);
            });
        }
        if (sources.get(ACTIVE).isEmpty()) {
            sources.get("spring.profiles.default");
        }
        for (String profile : sources.profiles()) {
            if (profile.startsWith("@")) {
                throw new ConfigurationException("The active profile is " + profile
                        + ", which the build replaces. Name the profile with --profile");
            }
            sources.get(GROUP + "." + profile);
        }
    }

    /**
     * Rejects an active profile without any settings if a similar one has some. Spring Boot would continue without
     * them.
     *
     * @param documents all that were read, whether they apply or not
     */
    static void refuseMisspelt(
            List<String> active, List<ConfigSource> documents, Set<SettingFile> files, Set<String> ignored) {
        Set<String> known = new TreeSet<>();
        for (ConfigSource document : documents) {
            document.get("spring.config.activate.on-profile")
                    .ifPresent(text -> known.addAll(List.of(text.split("[\\s,&|!()]+", -1))));
            document.keys(GROUP).forEach(key -> known.add(key.replaceAll("^.*\\.|\\[\\d+]$", "")));
        }
        files.forEach(file -> known.addAll(ofFilesBeside(file.path().toAbsolutePath())));
        for (String profile : active) {
            if (!known.contains(profile) && !ignored.contains(profile) && !profile.equals("default")) {
                SpellingSuggestion.to(profile, known)
                        .filter(similar -> !active.contains(similar))
                        .ifPresent(meant -> {
                            throw new ConfigurationException(
                                    "The profile '" + profile + "' has no settings. Did you mean '" + meant
                                            + "'? If not, add --ignore '" + profile + "'");
                        });
            }
        }
    }

    /** Returns {@code prod} if {@code application-prod.yml} lies beside {@code application.yml}. */
    private static List<String> ofFilesBeside(Path file) {
        String start = String.valueOf(file.getFileName()).replaceFirst("\\.[^.]*$", "") + "-";
        String[] names = ConfigLocations.parent(file).toFile().list((folder, name) -> name.startsWith(start));
        return Stream.ofNullable(names)
                .flatMap(Stream::of)
                .map(name -> name.substring(start.length()).replaceFirst("\\.[^.]*$", ""))
                .toList();
    }
}
