package io.coordkit.ctl.settings;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.logging.SecretMasking;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.Profiles;
import org.springframework.boot.context.config.StandardConfigDataLocationResolver;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.core.io.FileSystemResource;
import org.springframework.core.io.Resource;

/**
 * Lets Spring Boot find the files for a location such as {@code optional:file:./site/}, but only among local files.
 * Rejects every location whose content it cannot know. In all results, later files win.
 *
 * @param named the files of {@code --config}
 * @param names the names of files in a folder, without their endings
 * @param ignored the locations of {@code --ignore}
 */
record ConfigLocations(List<Path> named, List<String> names, Set<String> ignored) {
    private static final List<String> ENDINGS = List.of(".yaml", ".yml", ".xml", ".properties");

    private static final Pattern LOCATION = Pattern.compile("(?<optional>optional:)?(?<scheme>file:|configtree:"
            + "|classpath:)?(?<path>(?![\\w+*-]{2,}:)[^\\[\\x00]*)(?:\\[(?<format>\\.(?:ya?ml|properties))])?");

    /**
     * Returns the files of a location, or with profiles their variants.
     *
     * @param group one location, or several with semicolons between them
     */
    List<SettingFile> find(String group, ConfigDataLocationResolverContext context, @Nullable Profiles profiles) {
        List<String> order = profiles == null ? List.of() : profiles.getAccepted();
        return Stream.of(group.split(";", 0))
                .map(String::strip)
                .filter(location -> !location.isEmpty())
                .filter(location -> !ignored.contains(location) && !ignored.contains(shown(location)))
                .flatMap(location -> findOne(location, context, profiles).stream())
                .sorted(Comparator.comparingInt(file -> file.profile() == null ? -1 : order.indexOf(file.profile())))
                .toList();
    }

    private List<SettingFile> findOne(
            String location, ConfigDataLocationResolverContext context, @Nullable Profiles profiles) {
        Matcher parts = LOCATION.matcher(location);
        if (!parts.matches()) {
            throw refusal(location, "coordctl cannot read it");
        }
        Path importer = context.getParent() instanceof SettingFile file && !file.isTree() ? file.path() : null;
        String scheme = parts.group("scheme") == null ? "" : parts.group("scheme");
        String format = parts.group("format") == null ? "" : parts.group("format");
        String text = parts.group("path");
        if (scheme.equals("classpath:")) {
            text = text.replaceFirst("^/", "");
            if (importer == null) {
                requireNamed(location, text);
                return List.of();
            }
        }
        boolean isBeside = importer != null && (scheme.isEmpty() || scheme.equals("classpath:"));
        Path base = importer != null && isBeside ? parent(importer) : Path.of("");
        Path path = base.resolve(text);
        boolean isFolder = scheme.equals("configtree:") || text.isEmpty() || text.endsWith("/");
        if (!isFolder && ENDINGS.stream().noneMatch((text + format).toLowerCase(Locale.ROOT)::endsWith)) {
            throw refusal(location, "its name ends with neither .properties, .yml nor a slash");
        }
        List<Path> folders = folders(isFolder ? path : parent(path));
        // Spring takes a folder that it may not list for an empty one.
        if (text.contains("*") && !folders.stream().allMatch(Files::isReadable)) {
            throw refusal(location, "this user may not read all of its folders");
        }
        List<SettingFile> files = scheme.equals("configtree:")
                ? folders.stream()
                        .filter(each -> profiles == null && !Files.notExists(each))
                        .map(each -> new SettingFile(each, SettingFile.TREE, null))
                        .toList()
                : bySpring(base, text, format, context, profiles);
        if (files.isEmpty() && profiles == null) {
            if (scheme.equals("classpath:")) {
                throw refusal(location, "it is not beside " + importer + ", and may be in the application's jar");
            }
            if (isFolder && folders.stream().anyMatch(Files::isDirectory)) {
                return files;
            }
            if (parts.group("optional") == null) {
                throw refusal(location, "it does not exist here");
            }
            if (!isBeside && !path.isAbsolute() && !isInWorkingDirectory()) {
                throw refusal(location, "it is missing here, and may exist in the application's working directory");
            }
        }
        return files;
    }

    private List<SettingFile> bySpring(
            Path base,
            String text,
            String format,
            ConfigDataLocationResolverContext context,
            @Nullable Profiles profiles) {
        Binder binder = new Binder(new MapConfigurationPropertySource(Map.of("spring.config.name", names)));
        StandardConfigDataLocationResolver resolver =
                new StandardConfigDataLocationResolver(Supplier::get, binder, new LocalFiles(base));
        ConfigDataLocation location = ConfigDataLocation.of("optional:file:" + (text.startsWith("/") ? "" : "./") + text
                + (format.isEmpty() ? "" : "[" + format + "]"));
        return (profiles == null
                        ? resolver.resolve(context, location)
                        : resolver.resolveProfileSpecific(context, location, profiles))
                .stream()
                        .map(found -> new SettingFile(pathOf(found.getResource()), format, found.getProfile()))
                        .filter(file -> !Files.isDirectory(file.path()))
                        .toList();
    }

    /** Resolves the URLs of files against a folder. */
    private static final class LocalFiles extends DefaultResourceLoader {
        private final Path base;

        LocalFiles(Path base) {
            this.base = base;
        }

        @Override
        public Resource getResource(String url) {
            // With the dot, because java.io.File does not take an empty path for a folder.
            Path file = base.resolve(".").resolve(pathOf(super.getResource(url)));
            return new FileSystemResource(file) {
                @Override
                public boolean exists() {
                    return mayExist(file);
                }
            };
        }
    }

    private static Path pathOf(Resource file) {
        try {
            return file.getFile().toPath().normalize();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A file that this user may not see counts as existing, so that reading it fails. */
    private static boolean mayExist(Path file) {
        return !Files.notExists(file) && !Files.isRegularFile(parent(file));
    }

    /** Returns the profiles' variants of the files of {@code --config}, with any ending. */
    List<SettingFile> besideNamed(List<String> profiles) {
        List<SettingFile> files = new ArrayList<>();
        for (Path file : named) {
            String stem = String.valueOf(file.getFileName()).replaceFirst("\\.[^.]*$", "");
            for (String profile : profiles) {
                inFolder(parent(file), stem + "-" + profile)
                        .forEach(variant -> files.add(new SettingFile(variant, "", profile)));
            }
        }
        return files;
    }

    /** Returns files such as {@code application.yml} for the stem {@code application}. */
    static List<Path> inFolder(Path folder, String stem) {
        return ENDINGS.stream()
                .flatMap(ending -> folders(folder).stream().map(each -> each.resolve(stem + ending)))
                .filter(ConfigLocations::mayExist)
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
