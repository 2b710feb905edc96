package io.coordkit.testkit.server;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.InspectContainerResponse.ContainerState;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.exception.NotModifiedException;
import com.github.dockerjava.api.model.ContainerConfig;
import io.coordkit.testkit.Conformance;
import io.coordkit.testkit.internal.ServerTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.ContainerLaunchException;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.startupcheck.StartupCheckStrategy;
import org.testcontainers.images.builder.Transferable;

/** Runs a server in a Docker container. The data of the server is in the container, too. Not thread-safe. */
final class ContainerHost implements ServerHost {
    private static final String STAND_IN = "io.coordkit.stand-in"; // label of the images that .ci/images/build creates
    private static final String RUN = "io.coordkit.run"; // label by which scripts/conformance finds leftovers
    private static final int READABLE = 0644;
    private static final int LOG_TAIL = 2_000;
    private static final Duration POLL = Duration.ofMillis(20);
    private static final Duration START_TIMEOUT =
            Duration.ofMinutes(3); // official images create their databases in this time
    private static final Duration END_TIMEOUT = Duration.ofSeconds(30);

    private final ServerKind kind;
    private final List<String> command;
    private final Map<String, String> environment;
    private final Map<String, String> files;
    private final SharedNetwork network;
    private final DockerClient docker = DockerClientFactory.instance().client();
    private @Nullable GenericContainer<?> container;

    /**
     * @param command the arguments for the entry point of the image
     * @param files the contents of additional files, by their paths in the container
     * @param network the network that the container uses
     */
    ContainerHost(
            ServerKind kind,
            List<String> command,
            Map<String, String> environment,
            Map<String, String> files,
            SharedNetwork network) {
        this.kind = kind;
        this.command = List.copyOf(command);
        this.environment = Map.copyOf(environment);
        this.files = Map.copyOf(files);
        this.network = network;
        network.join();
        try {
            begin();
        } catch (RuntimeException e) {
            network.leave();
            throw e;
        }
    }

    /** The labels of all Docker containers and networks that this test run creates. */
    static Map<String, String> labels() {
        return Map.of(RUN, System.getProperty(Conformance.PROPERTY, ""));
    }

    @Override
    public ServerProgram program() {
        return new ServerProgram(kind.title(), "the image " + kind.image() + standIn(), "");
    }

    private String standIn() {
        // The container inherits the labels of its image. They are read from the container, because the image may have
        // another name if it comes from a mirror.
        ContainerConfig config = docker.inspectContainerCmd(id()).exec().getConfig();
        return Optional.ofNullable(config)
                .map(ContainerConfig::getLabels)
                .map(labels -> labels.get(STAND_IN))
                .map(origin -> " (a stand-in from " + origin + ")")
                .orElse("");
    }

    @Override
    public void begin() {
        GenericContainer<?> existing = container;
        if (existing != null) {
            kill();
            docker.startContainerCmd(existing.getContainerId()).exec();
            return;
        }
        @SuppressWarnings("resource") // closed in delete()
        GenericContainer<?> fresh = new GenericContainer<>(kind.image())
                .withNetworkMode(network.mode())
                .withStartupCheckStrategy(new NoStartupCheck())
                .withLabels(labels())
                .withEnv(environment)
                .withCommand(command.toArray(String[]::new));
        files.forEach((path, content) -> fresh.withCopyToContainer(Transferable.of(content, READABLE), path));
        try {
            fresh.start();
        } catch (ContainerLaunchException e) {
            fresh.stop();
            throw new IllegalStateException(kind.title() + " did not start in a container: " + e.getMessage(), e);
        }
        container = fresh;
    }

    @Override
    public void await(BooleanSupplier ready, String where) {
        long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
        // If another program uses the port, that program may answer, but the container ends. So an answer counts only
        // if the container still runs after it.
        while (!(ready.getAsBoolean() && isRunning())) {
            boolean isLate = isRunning() && System.nanoTime() - deadline > 0;
            if (isLate || !isRunning() || !sleep()) {
                String log = container == null ? "no container" : tail(container);
                String hint = isRunning() && SharedNetwork.isMachines()
                        ? " (if Docker runs on another machine, set -D" + SharedNetwork.PROPERTY + "=true)"
                        : "";
                kill();
                String message = kind.title() + " did not start on " + where + hint + ": " + log;
                throw isLate ? new ServerTimeoutException(message, null) : new IllegalStateException(message);
            }
        }
    }

    private static boolean sleep() {
        try {
            Thread.sleep(POLL.toMillis());
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private boolean isRunning() {
        return Boolean.TRUE.equals(state().map(ContainerState::getRunning).orElse(false));
    }

    private Optional<ContainerState> state() {
        if (container == null) {
            return Optional.empty();
        }
        try {
            return Optional.of(docker.inspectContainerCmd(container.getContainerId())
                    .exec()
                    .getState());
        } catch (NotFoundException gone) {
            return Optional.empty();
        }
    }

    @Override
    public void kill() {
        if (container == null || !isRunning()) {
            return;
        }
        try {
            if (Boolean.TRUE.equals(state().map(ContainerState::getPaused).orElse(false))) {
                resume();
            }
            docker.killContainerCmd(id()).exec();
        } catch (ConflictException | NotFoundException hasJustEnded) {
            // The check below shows whether it has ended.
        }
        Await.until(() -> !isRunning(), END_TIMEOUT, kind.title() + " to end");
    }

    @Override
    public void stop() {
        if (container != null && isRunning()) {
            try {
                docker.stopContainerCmd(id())
                        .withTimeout((int) END_TIMEOUT.toSeconds())
                        .exec();
            } catch (NotModifiedException | NotFoundException hasJustEnded) {
                // The check below shows whether it has ended.
            }
            Await.until(() -> !isRunning(), END_TIMEOUT, kind.title() + " to end");
        }
    }

    @Override
    public void pause() {
        docker.pauseContainerCmd(id()).exec();
    }

    @Override
    public void resume() {
        docker.unpauseContainerCmd(id()).exec();
    }

    /** The container's ID in Docker. */
    String id() {
        if (container == null) {
            throw new IllegalStateException(kind.title() + " has no container");
        }
        return container.getContainerId();
    }

    @Override
    public void erase() {
        GenericContainer<?> existing = container;
        if (existing != null) {
            try {
                kill();
            } finally {
                container = null;
                existing.stop();
            }
        }
    }

    @Override
    public void delete() {
        try {
            erase();
        } finally {
            network.leave();
        }
    }

    private static String tail(GenericContainer<?> container) {
        String text = container.getLogs();
        return text.substring(Math.max(0, text.length() - LOG_TAIL));
    }

    /**
     * Skips the start-up check of Testcontainers. Instead, {@link #await} checks the container, and reports its output
     * if the start fails.
     */
    private static final class NoStartupCheck extends StartupCheckStrategy {
        @Override
        public StartupStatus checkStartupState(DockerClient docker, String id) {
            return StartupStatus.SUCCESSFUL;
        }
    }
}
