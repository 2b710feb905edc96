package io.coordkit.testkit.server;

import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.ExposedPort;
import com.github.dockerjava.api.model.Info;
import com.github.dockerjava.api.model.PortBinding;
import com.github.dockerjava.api.model.Ports;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.GenericContainer;

/**
 * The network that containers share with each other and with this machine. All of them reach each other at loopback
 * addresses, as processes do. So the members of a cluster can send the same addresses to each other and to clients.
 *
 * <p>If Docker runs directly on this machine, the containers use the machine's own network. This is not possible with
 * Docker Desktop, which runs in a virtual machine, or with rootless Docker or user namespaces. Then the containers
 * share the network of one more container. It only sleeps, and publishes the ports of the others.
 *
 * <p>Thread-safe.
 */
final class SharedNetwork {
    /**
     * If this system property is {@code true}, containers publish their ports and never use the machine's own network.
     */
    static final String PROPERTY = "coordkit.containers.published";

    private static final String LOOPBACK = "127.0.0.1";
    private static final String ANYWHERE = "0.0.0.0"; // published ports lead to the container's own address

    private final String mode;
    private final String listenAddress;
    private final @Nullable GenericContainer<?> publisher;
    private int members;

    private SharedNetwork(String mode, String listenAddress, @Nullable GenericContainer<?> publisher) {
        this.mode = mode;
        this.listenAddress = listenAddress;
        this.publisher = publisher;
    }

    /** Whether Docker runs on this machine itself, so that its containers can use the machine's own network. */
    static boolean isMachines() {
        return !Boolean.getBoolean(PROPERTY) && Lazy.IS_MACHINES;
    }

    /** Asks Docker only once, when the answer is first needed. */
    private static final class Lazy {
        static final boolean IS_MACHINES = isMachines(
                System.getProperty("os.name"),
                DockerClientFactory.instance().client().infoCmd().exec());
    }

    static boolean isMachines(String system, Info docker) {
        String security = String.valueOf(docker.getSecurityOptions());
        return system.equals("Linux")
                && !String.valueOf(docker.getOperatingSystem()).contains("Docker Desktop")
                && !security.contains("name=rootless")
                && !security.contains("name=userns");
    }

    /**
     * Creates the network for containers whose servers listen on the given ports.
     *
     * @param ports free ports of this machine
     */
    static SharedNetwork of(List<Integer> ports) {
        if (isMachines()) {
            return new SharedNetwork("host", LOOPBACK, null);
        }
        @SuppressWarnings("resource") // closed by the last leave()
        GenericContainer<?> publisher = new GenericContainer<>(ServerKind.REDIS.image()) // an image with a shell
                .withLabels(ContainerHost.labels())
                .withCreateContainerCmdModifier(command -> publish(command, ports));
        try {
            publisher.start();
        } catch (RuntimeException e) {
            publisher.stop();
            throw e;
        }
        return new SharedNetwork("container:" + publisher.getContainerId(), ANYWHERE, publisher);
    }

    private static void publish(CreateContainerCmd command, List<Integer> ports) {
        command.withEntrypoint("sleep").withCmd("infinity");
        command.withExposedPorts(ports.stream().map(ExposedPort::tcp).toList());
        Objects.requireNonNull(command.getHostConfig())
                .withInit(true) // without it, the stop takes 10 s
                .withPortBindings(ports.stream()
                        .map(port ->
                                new PortBinding(Ports.Binding.bindIpAndPort(LOOPBACK, port), ExposedPort.tcp(port)))
                        .toList());
    }

    /** Uses the existing Docker network with the given ID. */
    static SharedNetwork existing(String id) {
        return new SharedNetwork(id, ANYWHERE, null);
    }

    /** The Docker network mode with which the containers start. */
    String mode() {
        return mode;
    }

    /** The address at which the servers in the containers must listen. */
    String listenAddress() {
        return listenAddress;
    }

    synchronized void join() {
        members++;
    }

    /** Tells the network that a container has ended. The network ends after its last container. */
    synchronized void leave() {
        members--;
        if (members == 0 && publisher != null) {
            publisher.stop();
        }
    }
}
