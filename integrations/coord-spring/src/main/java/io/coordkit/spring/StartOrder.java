package io.coordkit.spring;

import io.coordkit.ConfigurationException;
import io.coordkit.id.IdGenerator;
import io.coordkit.lock.LockClient;
import io.coordkit.outbox.Outbox;
import io.coordkit.saga.Sagas;
import io.coordkit.txn.TwoPhase;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.stream.Stream;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.BeanCurrentlyInCreationException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.Lifecycle;
import org.springframework.util.ClassUtils;

/**
 * A coordinator with a fixed name replaces the running one of that name. So a start that is going to fail should fail
 * before that bean is created.
 */
record StartOrder(ConfigurableListableBeanFactory beans) {
    /** By name, because Spring Boot 4 has it in an optional module. */
    private static final String FACTORY = "org.springframework.boot.web.server.AbstractConfigurableWebServerFactory";

    void beforeNamedCoordinator() {
        requireFreePort();
        Stream.of(LockClient.class, IdGenerator.class, Outbox.class, Sagas.class, TwoPhase.class)
                .flatMap(type -> Stream.of(beans.getBeanNamesForType(type, false, false)))
                .filter(name -> beans.containsBeanDefinition(name)
                        && !beans.getBeanDefinition(name).isLazyInit())
                .filter(name -> !beans.isCurrentlyInCreation(name))
                .forEach(this::create);
    }

    private void create(String name) {
        try {
            beans.getBean(name);
        } catch (BeanCreationException e) {
            if (!e.contains(BeanCurrentlyInCreationException.class)) { // otherwise it needs the coordinator first
                throw e;
            }
        }
    }

    /** Spring Boot takes the port of its web server only when all beans exist. */
    private void requireFreePort() {
        if (!(beans.getSingleton("webServerStartStop") instanceof Lifecycle server) || server.isRunning()) {
            return;
        }
        Object factory = beans.getBeanProvider(ClassUtils.resolveClassName(FACTORY, beans.getBeanClassLoader()))
                .getIfUnique();
        if (factory == null) {
            return;
        }
        BeanWrapperImpl properties = new BeanWrapperImpl(factory); // unlike server.port, it knows the customizers
        int port = properties.getPropertyValue("port") instanceof Integer set ? set : 0;
        InetAddress address = (InetAddress) properties.getPropertyValue("address");
        try {
            new ServerSocket(Math.max(0, port), 1, address).close();
        } catch (IOException e) {
            throw new ConfigurationException(
                    "The web server cannot listen on port " + port + ": " + e.getMessage()
                            + ". Check whether the application runs already, or set another server.port",
                    e);
        }
    }
}
