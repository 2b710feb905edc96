package io.coordkit.ctl.settings;

import io.coordkit.ConfigurationException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Finds Spring's active profiles. */
final class Profiles {
    private static final String INCLUDE = "spring.profiles.include";

    private Profiles() {}

    /** Returns at least one profile. The files of later ones win. */
    static Set<String> active(Sources sources) {
        List<String> named = new ArrayList<>();
        for (Source source : sources.all()) { // unlike other keys, this one adds up
            source.get(INCLUDE).ifPresent(text -> {
                source.requireCertain(INCLUDE);
                Sources.elements(sources.resolve(INCLUDE, text)).forEach(named::add);
            });
        }
        named.addAll(sources.list("spring.profiles.active"));
        if (named.isEmpty()) {
            named.addAll(sources.list("spring.profiles.default"));
        }
        Set<String> active = new LinkedHashSet<>();
        (named.isEmpty() ? List.of("default") : named).forEach(profile -> add(profile, sources, active));
        return active;
    }

    private static void add(String profile, Sources sources, Set<String> active) {
        if (profile.startsWith("@")) {
            throw new ConfigurationException(
                    "The active profile is " + profile + ", which the build replaces. Name the profile with --profile");
        }
        if (active.add(profile)) {
            sources.list("spring.profiles.group." + profile).forEach(member -> add(member, sources, active));
        }
    }
}
