package io.coordkit.ctl.settings;

import io.coordkit.config.internal.ConfigText;
import io.coordkit.ctl.settings.ConfigLocations.Candidate;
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
    record Found(Candidate candidate, boolean isWeaker) {}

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
            List<Candidate> candidates = suffixes.stream()
                    .flatMap(suffix -> Stream.of("", "config", "config/*")
                            .flatMap(folder -> locations.inFolder(home.resolve(folder), suffix).stream()))
                    .toList();
            List<Path> order = candidates.stream().map(Candidate::path).toList();
            for (Candidate candidate : candidates) {
                boolean isWeaker = usual.stream()
                        .allMatch(file -> order.contains(file)
                                ? order.indexOf(file) > order.indexOf(candidate.path())
                                : !candidate.isOfProfile() && isOfProfile(file));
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
        ConfigLocations bootstrap = new ConfigLocations(List.of(), List.of("bootstrap"), Set.of());
        Stream.of("", "config")
                .flatMap(folder -> bootstrap.inFolder(home.resolve(folder), "").stream())
                .map(Candidate::path)
                .filter(file -> !locations.ignored().contains(file.toString()))
                .filter(file -> ConfigText.read(file).contains("spring"))
                .findFirst()
                .ifPresent(file -> {
                    throw ConfigLocations.refusal(file.toString(), "coordctl does not follow Spring Cloud");
                });
    }

    private static String name(Path file) {
        return String.valueOf(file.getFileName());
    }
}
