package io.coordkit.ctl.settings;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.logging.SecretMasking;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the files for a location of Spring Boot, such as {@code optional:file:./site/}. Rejects every location whose
 * content it cannot know. In all results, later files win.
 *
 * @param named the files of {@code --config}
 * @param names the names of files in a folder, without their endings
 * @param ignored the locations of {@code --ignore}
 */
record ConfigLocations(List<Path> named, List<String> names, Set<String> ignored) {
    static final List<String> ENDINGS = List.of(".yaml", ".yml", ".xml", ".properties");
    static final String TREE = "tree";

    private static final Pattern LOCATION = Pattern.compile("(?<optional>optional:)?(?<scheme>file:|configtree:"
            + "|classpath:)?(?<path>(?![\\w+*-]{2,}:)[^\\[\\x00]*)(?:\\[(?<format>\\.(?:ya?ml|properties))])?");

    /** @param format an ending, {@link #TREE}, or empty if the file's name or content decides */
    record Candidate(Path path, String format, boolean isOfProfile) {}

    /**
     * Returns the files of a location, and then those of the profiles.
     *
     * @param group one location, or several with semicolons between them
     * @param importer the file that names the location; null for a variable
     */
    List<Candidate> find(String group, @Nullable Path importer, Collection<String> profiles) {
        List<String> locations = Stream.of(group.split(";", 0))
                .map(String::strip)
                .filter(location -> !ignored.contains(location) && !ignored.contains(shown(location)))
                .toList();
        List<Candidate> candidates = new ArrayList<>();
        locations.forEach(location -> candidates.addAll(find(location, importer, "")));
        for (String profile : profiles) {
            locations.forEach(location -> candidates.addAll(find(location, importer, "-" + profile)));
        }
        return candidates;
    }

    private List<Candidate> find(String location, @Nullable Path importer, String suffix) {
        Matcher parts = LOCATION.matcher(location);
        if (!parts.matches()) {
            throw refusal(location, "coordctl cannot read it");
        }
        String scheme = parts.group("scheme") == null ? "" : parts.group("scheme");
        String text = parts.group("path");
        if (scheme.equals("classpath:")) {
            text = text.replaceFirst("^/", "");
            if (importer == null) {
                requireNamed(location, text);
                return List.of();
            }
        }
        boolean isBeside = importer != null && (scheme.isEmpty() || scheme.equals("classpath:"));
        Path path = importer != null && isBeside ? importer.resolveSibling(text) : Path.of(text);
        boolean isFolder = scheme.equals("configtree:") || text.isEmpty() || text.endsWith("/");
        Path folder = isFolder ? path : parent(path);
        List<Candidate> candidates;
        if (scheme.equals("configtree:")) {
            candidates = folders(path).stream()
                    .filter(each -> suffix.isEmpty() && !Files.notExists(each))
                    .map(each -> new Candidate(each, TREE, false))
                    .toList();
        } else if (isFolder) {
            candidates = inFolder(path, suffix);
        } else {
            String format = parts.group("format") == null ? "" : parts.group("format");
            String name = String.valueOf(path.getFileName());
            int end = format.isEmpty() && name.contains(".") ? name.lastIndexOf('.') : name.length();
            candidates = existing(folder, name.substring(0, end) + suffix + name.substring(end), format, suffix);
        }
        if (candidates.isEmpty() && suffix.isEmpty()) {
            if (scheme.equals("classpath:")) {
                throw refusal(location, "it is not beside " + importer + ", and may be in the application's jar");
            }
            if (isFolder && folders(folder).stream().anyMatch(Files::isDirectory)) {
                return candidates;
            }
            if (parts.group("optional") == null) {
                throw refusal(location, "it does not exist here");
            }
            if (!isBeside && !path.isAbsolute() && !isInWorkingDirectory()) {
                throw refusal(location, "it is missing here, and may exist in the application's working directory");
            }
        }
        return candidates;
    }

    /** Returns files such as {@code application.yml}, or with a suffix such as {@code -prod} those of a profile. */
    List<Candidate> inFolder(Path folder, String suffix) {
        return names.stream()
                .flatMap(name -> ENDINGS.stream().map(ending -> name + suffix + ending))
                .flatMap(name -> existing(folder, name, "", suffix).stream())
                .toList();
    }

    /** A file that this user may not see counts as existing, so that reading it fails. */
    static List<Candidate> existing(Path folder, String name, String format, String suffix) {
        return folders(folder).stream()
                .filter(each -> !Files.isRegularFile(each))
                .map(each -> each.resolve(name))
                .filter(file -> !Files.notExists(file))
                .map(file -> new Candidate(file, format, !suffix.isEmpty()))
                .toList();
    }

    /** A star at the end stands for all folders at that place. */
    private static List<Path> folders(Path folder) {
        if (!folder.endsWith("*")) {
            return List.of(folder);
        }
        if (!Files.isDirectory(parent(folder))) {
            return List.of();
        }
        try (Stream<Path> all = Files.list(parent(folder))) {
            return all.filter(each -> Files.isDirectory(each)
                            && !String.valueOf(each.getFileName()).startsWith(".."))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new ConfigurationException("The folder " + parent(folder) + " cannot be read: " + e, e);
        }
    }

    static Path parent(Path file) {
        return file.resolveSibling("");
    }

    /** Returns the folder in which an application would have to run to find this file by itself. */
    static Path home(Path file) {
        Path folder = parent(file.toAbsolutePath().normalize());
        return folder.endsWith("config") ? parent(folder) : folder;
    }

    private boolean isInWorkingDirectory() {
        return named.stream().map(ConfigLocations::home).anyMatch(Path.of("").toAbsolutePath()::equals);
    }

    /** The files of {@code --config} stand for those in the application's jar. */
    private void requireNamed(String location, String path) {
        String name = path.substring(path.lastIndexOf('/') + 1);
        if (named.stream().noneMatch(file -> name.isEmpty() || file.endsWith(name))) {
            throw refusal(location, "it is in the application's jar");
        }
    }

    static ConfigurationException refusal(String location, String cause) {
        return new ConfigurationException("The application takes settings from '" + shown(location) + "', but " + cause
                + ". They could change the store, the schema or the key prefix. Give coordctl those settings by"
                + " --config or by variables, if there are any. Then add --ignore '" + shown(location) + "'");
    }

    private static String shown(String location) {
        return SecretMasking.hide(location);
    }
}
