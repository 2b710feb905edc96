package io.coordkit.ctl.settings;

import io.coordkit.config.internal.Utf8File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the files that Spring Boot reads without being told: those in its working directory, in {@code config}, and in
 * the folders of {@code config}. That directory may be the one of a named file, or the one of coordctl.
 */
record NearbyFiles(ConfigLocations locations) {
    /** @param isWeaker whether all named files would win over this one */
    record Found(Path path, boolean isWeaker) {}

    List<Found> find(Collection<String> profiles) {
        List<Path> usual = locations.named().stream()
                .map(file -> file.toAbsolutePath().normalize())
                .filter(file -> locations.names().stream()
                        .anyMatch(name -> name(file).matches("\\Q" + name + "\\E(-.*)?\\.(ya?ml|properties)")))
                .toList();
        Set<Path> homes =
                new LinkedHashSet<>(usual.stream().map(ConfigLocations::home).toList());
        Path here = Path.of("").toAbsolutePath();
        // After sudo, the user may have no access to this directory.
        if ((!usual.isEmpty() || locations.named().isEmpty()) && Files.isExecutable(here)) {
            homes.add(here);
        }
        List<String> suffixes = Stream.concat(Stream.of(""), profiles.stream().map(profile -> "-" + profile))
                .toList();
        List<Found> found = new ArrayList<>();
        for (Path home : homes) {
            refuseSpringCloud(home);
            List<Path> order = suffixes.stream()
                    .flatMap(suffix -> Stream.of("", "config", "config/*")
                            .flatMap(folder -> locations.names().stream()
                                    .flatMap(name ->
                                            ConfigLocations.inFolder(home.resolve(folder), name + suffix).stream())))
                    .toList();
            for (Path candidate : order) {
                boolean isWeaker = usual.stream()
                        .allMatch(file -> order.contains(file)
                                ? order.indexOf(file) > order.indexOf(candidate)
                                : !isOfProfile(candidate) && isOfProfile(file));
                found.add(new Found(candidate, isWeaker));
            }
        }
        return found;
    }

    private boolean isOfProfile(Path file) {
        return locations.names().stream().anyMatch(name -> name(file).startsWith(name + "-"));
    }

    /** With such a file, Spring Cloud fetches settings from a server before it reads the other files. */
    private void refuseSpringCloud(Path home) {
        Stream.of("", "config")
                .flatMap(folder -> ConfigLocations.inFolder(home.resolve(folder), "bootstrap").stream())
                .filter(file -> !locations.ignored().contains(file.toString()))
                .filter(file -> Utf8File.read(file).contains("spring"))
                .findFirst()
                .ifPresent(file -> {
                    throw ConfigLocations.refusal(file.toString(), "coordctl does not follow Spring Cloud");
                });
    }

    private static String name(Path file) {
        return String.valueOf(file.getFileName());
    }
}
