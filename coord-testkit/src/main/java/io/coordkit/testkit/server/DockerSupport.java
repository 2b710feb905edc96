package io.coordkit.testkit.server;

import com.github.dockerjava.api.exception.DockerException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.ContainerFetchException;
import org.testcontainers.images.RemoteDockerImage;
import org.testcontainers.utility.DockerImageName;

/** Finds out whether tests can run servers in Docker containers. */
final class DockerSupport {
    private DockerSupport() {}

    /** The reason why tests cannot use a container of this kind; empty if they can. */
    static Optional<String> missing(ServerKind kind) {
        try {
            Class.forName("org.testcontainers.DockerClientFactory", false, DockerSupport.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            return Optional.of("org.testcontainers:testcontainers is not on the class path");
        }
        return Docker.missing().or(() -> Docker.MISSING_IMAGES.computeIfAbsent(kind, Docker::missingImage));
    }

    /**
     * The code that needs Testcontainers. It is a class of its own, so that {@link DockerSupport} also works without
     * Testcontainers on the class path.
     */
    private static final class Docker {
        /** Each image is asked for only once, because a download that fails can take minutes. */
        static final Map<ServerKind, Optional<String>> MISSING_IMAGES = new ConcurrentHashMap<>();

        static Optional<String> missingImage(ServerKind kind) {
            try {
                new RemoteDockerImage(DockerImageName.parse(kind.image())).get();
                return Optional.empty();
            } catch (ContainerFetchException | DockerException e) {
                return Optional.of("Docker cannot get the image; try: docker pull " + kind.image());
            }
        }

        static Optional<String> missing() {
            try {
                if (!DockerClientFactory.instance().isDockerAvailable()) {
                    return Optional.of("no Docker answers; install it and start its daemon");
                }
                String host = DockerClientFactory.instance().dockerHostIpAddress();
                return host.equals("localhost") || host.equals("127.0.0.1")
                        ? Optional.empty()
                        : Optional.of("Docker's containers are at " + host + ", but tests expect servers at 127.0.0.1;"
                                + " run the tests on Docker's machine, not in a container, or name servers in"
                                + " COORDKIT_REDIS and similar variables");
            } catch (RuntimeException e) { // also if the clean-up container does not start
                return Optional.of(e.getMessage() + "; without access to a registry, build the images with"
                        + " .ci/images/build and set TESTCONTAINERS_RYUK_DISABLED=true");
            }
        }
    }
}
