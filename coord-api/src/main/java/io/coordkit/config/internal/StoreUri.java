package io.coordkit.config.internal;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.classpath.ModuleVersions;
import io.coordkit.internal.classpath.ServiceFiles;
import io.coordkit.internal.classpath.VersionConflict;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.sql.DataSource;

/**
 * The URI of a store, together with the Coordkit module that supports the URI's scheme.
 *
 * @param provider the module's service provider
 * @param text the URI with its scheme in lower case
 */
public record StoreUri<P>(P provider, String text) {
    private static final Pattern SCHEME = Pattern.compile("([A-Za-z][A-Za-z0-9+.-]*):.*", Pattern.DOTALL);

    /** The schemes after which no {@code //} follows. Any other name before a single colon is probably a host. */
    private static final Set<String> WITHOUT_SLASHES = Set.of("jdbc", "memory");

    /** The end of a module's name, by a word in the schemes or client classes of its store. */
    private static final Map<String, String> STORES = Map.of(
            "jdbc",
            "-sql",
            "redis",
            "-redis",
            "redlock",
            "-redlock",
            "etcd",
            "-etcd",
            "zk",
            "-zookeeper",
            "curator",
            "-zookeeper",
            "memory",
            "-memory",
            "http",
            "-http",
            "grpc",
            "-grpc",
            "kafka",
            "-kafka");

    /**
     * Lets the right module use a client object of the application.
     *
     * @param what the kind of address, for messages
     * @param open calls a provider, whose answer is empty if it does not know the type of the client object
     * @param modules the modules that a user can add to the class path, for messages
     * @throws ConfigurationException if no module on the class path knows the type of the client object
     */
    public static <P, T> T using(
            Object client,
            String what,
            Class<P> type,
            Function<P, Set<String>> schemes,
            Function<P, Optional<T>> open,
            String modules) {
        Set<String> known = new TreeSet<>();
        for (P provider : ServiceLoader.load(type)) {
            Optional<T> opened = VersionConflict.explaining(() -> open.apply(provider));
            if (opened.isPresent()) {
                return opened.get();
            }
            known.addAll(schemes.apply(provider));
        }
        String advice;
        if (client instanceof DataSource && !known.isEmpty()) {
            // The database is the default store of Coordkit.on, so the user has probably forgotten the URI.
            advice = "The modules on the class path need a URI: set one with a scheme of " + known
                    + moduleFor("jdbc", modules)
                            .map(module -> ". To use the database instead, " + ModuleVersions.add(module))
                            .orElse("");
        } else {
            advice = "Add one of the modules " + modules
                    + fitting(
                            client instanceof DataSource
                                    ? "jdbc"
                                    : client.getClass().getName(),
                            modules);
        }
        throw ServiceFiles.notFound(
                type,
                "The " + what + " refers to a " + client.getClass().getName()
                        + ", which no module on the class path can use. " + advice);
    }

    /**
     * Finds the module that supports the scheme of a URI, through {@link ServiceLoader}.
     *
     * @param what the kind of URI, for messages, such as {@code lock URI}
     * @param example a valid URI, for messages
     * @param modules the modules that a user can add to the class path, for messages
     * @throws ConfigurationException if the URI has no scheme, or no module supports the scheme. The message does not
     *     contain the rest of the URI, because it may include a password
     */
    public static <P> StoreUri<P> of(
            String what, String uri, Class<P> type, Function<P, Set<String>> schemes, String example, String modules) {
        String text = uri.strip();
        Matcher found = SCHEME.matcher(text);
        String scheme = found.matches() ? found.group(1).toLowerCase(Locale.ROOT) : "";
        Set<String> known = new TreeSet<>();
        for (P provider : ServiceLoader.load(type)) {
            if (schemes.apply(provider).contains(scheme)) {
                return new StoreUri<>(provider, scheme + text.substring(scheme.length()));
            }
            known.addAll(schemes.apply(provider));
        }
        String served = known.isEmpty()
                ? "Add one of the modules " + modules
                : "The modules on the class path support the schemes " + known
                        + ". For other schemes, add one of the modules " + modules;
        boolean isHost = !text.startsWith("//", scheme.length() + 1)
                && !WITHOUT_SLASHES.contains(scheme)
                && SpellingSuggestion.to(scheme, known).isEmpty();
        if (scheme.isEmpty() || isHost) {
            throw new ConfigurationException(
                    "The " + what + " must begin with a scheme, as in " + example + ", but has none. " + served);
        }
        throw ServiceFiles.notFound(
                type,
                "No module on the class path is for the scheme '" + scheme + "' of the " + what
                        + SpellingSuggestion.to(scheme, known)
                                .map(name -> "; did you mean '" + name + "'? ")
                                .orElse(". ")
                        + served + fitting(scheme, modules));
    }

    /** Returns a sentence with the coordinates of the module for a scheme or a class of client; empty if none fits. */
    private static String fitting(String schemeOrClass, String modules) {
        return moduleFor(schemeOrClass, modules)
                .map(module -> ". Here you need " + ModuleVersions.coordinates(module))
                .orElse("");
    }

    private static Optional<String> moduleFor(String schemeOrClass, String modules) {
        String wanted = schemeOrClass.toLowerCase(Locale.ROOT);
        return STORES.entrySet().stream()
                .filter(store -> wanted.contains(store.getKey()))
                .flatMap(store -> Stream.of(modules.split("[, ]+")).filter(module -> module.endsWith(store.getValue())))
                .findFirst();
    }
}
