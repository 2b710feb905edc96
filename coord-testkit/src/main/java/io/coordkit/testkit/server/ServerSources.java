package io.coordkit.testkit.server;

import io.coordkit.testkit.internal.MissingServer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Decides where the server for a test comes from. It uses the first available source in the order of preference. By
 * default, this order is: external servers that environment variables name, then containers, then processes. Immutable.
 *
 * @param order the sources, in the order of preference
 * @param environment returns the value of an environment variable
 * @param noProcess returns the reason why a kind of server cannot run as a process; empty if it can
 * @param noContainer returns the reason why a kind of server cannot run in a container; empty if it can
 */
record ServerSources(
        List<ServerSource> order,
        Function<String, Optional<String>> environment,
        Function<ServerKind, Optional<String>> noProcess,
        Function<ServerKind, Optional<String>> noContainer) {

    ServerSources {
        order = List.copyOf(order);
    }

    /** The sources of this machine, in the order that the system property sets. */
    static ServerSources here() {
        return new ServerSources(
                ServerSource.order(System.getProperty(ServerSource.PROPERTY, "")),
                variable -> Optional.ofNullable(System.getenv(variable)),
                ServerKind::missingProgram,
                DockerSupport::missing);
    }

    /**
     * The address of an external server, from the environment. Empty if the environment names none, or if another
     * available source is preferred.
     */
    Optional<String> given(ServerKind kind) {
        return given(kind, kind.variable());
    }

    /**
     * The addresses of {@code size} external servers, from one environment variable that separates them with commas.
     * Empty if the variable is not set, or if another available source is preferred.
     *
     * @param group the end of the variable's name, for example {@code CLUSTER}
     * @throws IllegalArgumentException if the variable has fewer addresses; the message names the variable and the
     *     value
     */
    Optional<List<String>> givenGroup(ServerKind kind, String group, int size) {
        String variable = kind.variable(group);
        return given(kind, variable).map(value -> {
            List<String> addresses =
                    Stream.of(value.split(",")).map(String::strip).toList();
            if (addresses.size() < size) {
                throw new IllegalArgumentException(variable + " must name " + size
                        + " servers as host:port, separated by commas, was '" + value + "'");
            }
            return addresses.subList(0, size);
        });
    }

    private Optional<String> given(ServerKind kind, String variable) {
        return environment
                .apply(variable)
                .filter(address -> order.contains(ServerSource.ENVIRONMENT))
                .filter(address -> order.stream()
                        .takeWhile(source -> source != ServerSource.ENVIRONMENT)
                        .allMatch(source -> missing(source, kind, "").isPresent()));
    }

    /**
     * Decides how to start a server that a test may stop. Returns true for a container and false for a process.
     *
     * @param options the options of the server. If an option names a file of this machine, the server must be a
     *     process.
     * @throws IllegalStateException if neither is possible; the message says in one line what is missing
     */
    boolean inContainer(ServerKind kind, String... options) {
        requireAny();
        return Stream.of(options).noneMatch(option -> option.startsWith("/") || option.contains("=/"))
                && first(kind, "tests must not stop servers from " + kind.variable() + " and similar variables")
                        == ServerSource.CONTAINERS;
    }

    /**
     * Checks that a shared server can be started. This is called when the environment names no external server.
     *
     * @param variable the environment variable that could name one, for the message
     * @throws IllegalStateException if no server can be started; the message says in one line what is missing
     */
    void requireStartable(ServerKind kind, String variable) {
        requireAny();
        first(kind, variable + " is not set");
    }

    /**
     * Checks that tests may use servers at all.
     *
     * @throws IllegalStateException if there is no source
     */
    void requireAny() {
        if (order.isEmpty()) {
            throw MissingServer.because("The test needs a server, but " + ServerSource.PROPERTY + " is none");
        }
    }

    /**
     * The first source in the order of preference that can start a server.
     *
     * @param notInEnvironment the reason why no external server is used, for the message
     */
    private ServerSource first(ServerKind kind, String notInEnvironment) {
        List<String> reasons = new ArrayList<>();
        for (ServerSource source : order) {
            Optional<String> missing = missing(source, kind, notInEnvironment);
            if (missing.isEmpty()) {
                return source;
            }
            reasons.add(source.title() + ": " + missing.get());
        }
        throw MissingServer.because("There is no " + kind.title() + " here: " + String.join("; ", reasons));
    }

    /**
     * Checks that a server can run in a container. Servers need a container to have a network of their own.
     *
     * @throws IllegalStateException if the server cannot run in a container
     */
    void requireContainer(ServerKind kind) {
        if (!inContainer(kind)) {
            throw MissingServer.because(kind.title() + " needs a container to have a network of its own; set "
                    + ServerSource.PROPERTY + "=" + ServerSource.CONTAINERS.title());
        }
    }

    private Optional<String> missing(ServerSource source, ServerKind kind, String notInEnvironment) {
        return switch (source) {
            case ENVIRONMENT -> Optional.of(notInEnvironment);
            case PROCESSES -> noProcess.apply(kind);
            case CONTAINERS -> noContainer.apply(kind);
        };
    }
}
