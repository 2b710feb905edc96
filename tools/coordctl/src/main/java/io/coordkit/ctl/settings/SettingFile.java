package io.coordkit.ctl.settings;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.coordkit.ConfigurationException;
import io.coordkit.config.internal.Utf8File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.boot.env.ConfigTreePropertySource;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.PropertySourceLoader;
import org.springframework.boot.origin.TextResourceOrigin;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;

/**
 * A properties file, a YAML file or a config tree, parsed by Spring Boot. Messages never quote the file, because any
 * line may contain a password.
 */
final class SettingFile extends ConfigDataResource {
    static final String TREE = "tree";

    private static final Pattern NESTED_KEY = Pattern.compile("(?m)^(coordkit|spring):[ \\t]*(#.*)?$");

    /** Also matches all other escapes, so that a doubled backslash does not count as one before the character. */
    private static final Pattern BEYOND_LATIN_1 = Pattern.compile("(?s)\\\\?([^\\x00-\\xff])|\\\\.");

    private final Path path;
    private final String format;
    private final @Nullable String profile;

    /**
     * @param format an ending, {@link #TREE}, or empty if the file's name or else its content decides
     * @param profile null unless this is a profile's variant of another file
     */
    SettingFile(Path path, String format, @Nullable String profile) {
        this.path = path;
        this.format = format;
        this.profile = profile;
    }

    Path path() {
        return path;
    }

    @Nullable
    String profile() {
        return profile;
    }

    boolean isTree() {
        return format.equals(TREE);
    }

    /** Returns the documents. Later ones win. */
    List<ConfigSource> read(Set<String> ignored) {
        if (isTree()) {
            return tree(ignored);
        }
        String name = (path + format).toLowerCase(Locale.ROOT);
        if (name.endsWith(".xml")) {
            throw new ConfigurationException("coordctl cannot read " + path + ". Convert it to properties or YAML");
        }
        String text = Utf8File.read(path);
        boolean isYaml = name.endsWith(".yml")
                || name.endsWith(".yaml")
                || (!name.endsWith(".properties") && NESTED_KEY.matcher(text).find());
        return (isYaml ? YamlDocuments.parse(path.toString(), text) : properties(path.toString(), text))
                .stream()
                        .map(values -> ConfigSource.of(path.toString(), values))
                        .toList();
    }

    /** Spring's parser takes only ISO 8859-1, so it gets all other characters as escapes. */
    static List<Map<String, String>> properties(String file, String text) {
        String escaped = BEYOND_LATIN_1
                .matcher(text)
                .replaceAll(found -> found.group(1) == null ? "$0" : Matcher.quoteReplacement(escape(found.group(1))));
        try {
            return parse(new PropertiesPropertySourceLoader(), escaped.getBytes(ISO_8859_1));
        } catch (IllegalStateException e) {
            throw new ConfigurationException(
                    file + " has a malformed Unicode escape. Write each backslash in a value twice");
        }
    }

    private static String escape(String character) {
        return character.chars().mapToObj("\\u%04x"::formatted).collect(Collectors.joining());
    }

    static List<Map<String, String>> parse(PropertySourceLoader parser, byte[] content) {
        List<Map<String, String>> documents = new ArrayList<>();
        try {
            for (PropertySource<?> document : parser.load("file", new ByteArrayResource(content))) {
                Map<String, String> values = new HashMap<>();
                for (String key : ((EnumerablePropertySource<?>) document).getPropertyNames()) {
                    values.put(key, String.valueOf(document.getProperty(key)));
                }
                documents.add(values);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return documents;
    }

    /** A file that cannot be read, such as a keystore, is rejected only if a command needs its key. */
    private List<ConfigSource> tree(Set<String> ignored) {
        Map<String, String> values = new HashMap<>();
        List<ConfigSource> sources = new ArrayList<>();
        try {
            ConfigTreePropertySource tree = new ConfigTreePropertySource("tree", path);
            for (String key : tree.getPropertyNames()) {
                TextResourceOrigin origin = (TextResourceOrigin) Objects.requireNonNull(tree.getOrigin(key));
                Path file =
                        Objects.requireNonNull(origin.getResource()).getFile().toPath();
                if (ignored.contains(file.toString())) {
                    continue;
                }
                try {
                    values.put(key, Utf8File.read(file).strip());
                } catch (ConfigurationException e) {
                    sources.add(ConfigSource.of(file.toString(), Map.of(key, "\0"))
                            .possible(new ConfigSource.Doubt(
                                    file.toString(), "make it a UTF-8 text that this user may read")));
                }
            }
        } catch (IOException | UncheckedIOException | IllegalArgumentException | IllegalStateException e) {
            throw new ConfigurationException(
                    "The folder " + path + " cannot be read: " + NestedExceptionUtils.getMostSpecificCause(e), e);
        }
        sources.add(ConfigSource.of("configtree:" + path, values));
        return sources;
    }

    /** Spring loads equal resources only once. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SettingFile file && absolute().equals(file.absolute());
    }

    @Override
    public int hashCode() {
        return absolute().hashCode();
    }

    private Path absolute() {
        return path.toAbsolutePath().normalize();
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
