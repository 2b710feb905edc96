package io.coordkit.internal.classpath;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.logging.Causes;
import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URL;
import java.security.CodeSource;
import java.util.Arrays;
import java.util.Collections;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Explains a {@link LinkageError}. It occurs if the application's build has chosen a version of a library that another
 * library cannot work with. The explanation names the jar files of both, and so their versions.
 */
public final class VersionConflict {

    /** The class of the missing member, as in {@code 'void io.vertx.core.Vertx.close(int)'}. */
    private static final Pattern OWNER = Pattern.compile("([\\w.$]+)\\.[\\w$<>]+\\(");

    /** The message for a missing class, as in {@code io/netty/channel/IoHandler}. The group is the folder. */
    private static final Pattern MISSING_CLASS = Pattern.compile("([\\w/]+/)[\\w$]+");

    private VersionConflict() {}

    /** Returns the explanation if the failure or one of its causes is a linkage error. */
    public static Optional<ConfigurationException> in(Throwable failure) {
        return Causes.first(LinkageError.class, failure).map(VersionConflict::explain);
    }

    /**
     * Returns the result of a task that opens a client library.
     *
     * @throws ConfigurationException if the task fails because of a linkage error
     */
    public static <T> T explaining(Supplier<T> task) {
        try {
            return task.get();
        } catch (ConfigurationException e) {
            throw e;
        } catch (LinkageError e) {
            throw explain(e);
        } catch (RuntimeException e) {
            throw in(e).map(RuntimeException.class::cast).orElse(e);
        }
    }

    private static ConfigurationException explain(Throwable error) {
        Throwable origin =
                error instanceof ExceptionInInitializerError && error.getCause() != null ? error.getCause() : error;
        String user = Arrays.stream(origin.getStackTrace())
                .flatMap(frame -> jarOf(frame.getClassName()).stream())
                .findFirst()
                .orElse("a library");
        String problem = jarThatLacks(String.valueOf(origin.getMessage()))
                .map(jar -> " does not work with " + jar)
                .orElse(" needs a library that is missing, or another version of it");
        return new ConfigurationException(
                "The libraries on the class path do not fit together: " + user + problem + " (" + origin
                        + "). Look at the dependency tree of your build. A BOM of your framework may have changed a"
                        + " version",
                error);
    }

    /** Returns the jar in which the missing method or class should be. */
    private static Optional<String> jarThatLacks(String message) {
        Matcher owner = OWNER.matcher(message);
        if (owner.find()) {
            return jarOf(owner.group(1));
        }
        Matcher missing = MISSING_CLASS.matcher(message);
        return missing.matches() ? jarWithPackage(missing.group(1)) : Optional.empty();
    }

    /** Returns the first jar that has classes directly in a folder such as {@code io/netty/channel/}. */
    private static Optional<String> jarWithPackage(String folder) {
        Pattern classFile = Pattern.compile(Pattern.quote(folder) + "[^/]+\\.class");
        try {
            for (URL location :
                    Collections.list(VersionConflict.class.getClassLoader().getResources(folder))) {
                if (location.openConnection() instanceof JarURLConnection connection) {
                    connection.setUseCaches(false); // a cached file is shared, and must not be closed
                    try (JarFile jar = connection.getJarFile()) {
                        if (jar.stream()
                                .anyMatch(entry ->
                                        classFile.matcher(entry.getName()).matches())) {
                            return Optional.of(fileName(connection.getJarFileURL()));
                        }
                    }
                }
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static String fileName(URL location) {
        String path = location.getPath().replaceAll("!?/$", "");
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /** Returns the name of the file or folder from which a class comes. Empty for the classes of the JDK. */
    private static Optional<String> jarOf(String className) {
        try {
            CodeSource source = Class.forName(className, false, VersionConflict.class.getClassLoader())
                    .getProtectionDomain()
                    .getCodeSource();
            return Optional.ofNullable(source)
                    .map(CodeSource::getLocation)
                    .filter(location -> !location.getProtocol().equals("jrt"))
                    .map(VersionConflict::fileName);
        } catch (ClassNotFoundException | LinkageError e) {
            return Optional.empty();
        }
    }
}
