package io.coordkit.ctl.settings;

import io.coordkit.ConfigurationException;
import io.coordkit.config.internal.ConfigText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Reads a folder with a file for each key, as Kubernetes mounts secrets. */
final class ConfigTree {
    private ConfigTree() {}

    /** A file that cannot be read, such as a keystore, is rejected only if a command needs its key. */
    static List<ConfigSource> read(Path folder, Set<String> ignored) {
        Map<String, String> values = new HashMap<>();
        List<ConfigSource> sources = new ArrayList<>();
        try (Stream<Path> files = Files.walk(folder, FileVisitOption.FOLLOW_LINKS)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String key = folder.relativize(file).toString().replace('/', '.');
                if (key.startsWith("..") || ignored.contains(file.toString())) {
                    continue;
                }
                try {
                    values.put(key, ConfigText.read(file).strip());
                } catch (ConfigurationException e) {
                    sources.add(ConfigSource.of(file.toString(), Map.of(key, "\0"))
                            .possible(
                                    new ConfigSource.Doubt(file.toString(), "make it a text that this user may read")));
                }
            }
        } catch (IOException | UncheckedIOException e) {
            throw new ConfigurationException("The folder " + folder + " cannot be read: " + e, e);
        }
        sources.add(ConfigSource.of("configtree:" + folder, values));
        return sources;
    }
}
