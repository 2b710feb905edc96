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
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.BeanCurrentlyInCreationException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.Lifecycle;
import org.springframework.util.ClassUtils;

/** Creates some beans earlier than Spring would. */
record StartOrder(ConfigurableListableBeanFactory beans) {
    /** By name, because Spring Boot 4 has it in an optional module. */
    private static final String FACTORY = "org.springframework.boot.web.server.AbstractConfigurableWebServerFactory";

    private static final Logger log = LoggerFactory.getLogger(StartOrder.class);

    /** Each of them needs room on the stack. */
    private static final int MAX_WAITING = 100;

    /**
     * A coordinator with a fixed name replaces the running one of that name. So a start that is going to fail should fail
     * before that bean is created.
     */
    void beforeNamedCoordinator() {
        requireFreePort();
        Stream.of(LockClient.class, IdGenerator.class, Outbox.class, Sagas.class, TwoPhase.class)
                .flatMap(type -> Stream.of(beans.getBeanNamesForType(type, false, false)))
                .filter(this::isEagerAndNotBegun)
                .forEach(this::create);
    }

    /**
     * A generator with a new worker ID must wait for one window. Before that, it creates the next such generator, which
     * does the same. So they all wait at the same time, and no bean gets one that is not ready.
     *
     * @param leasing the names of the generators that lease a worker ID
     */
    void beforeWaitOf(String bean, List<String> leasing) {
        if (leasing.contains(bean)
                && leasing.stream().filter(beans::isCurrentlyInCreation).count() < MAX_WAITING) {
            leasing.stream()
                    .filter(name -> isEagerAndNotBegun(name) && !beans.containsSingleton(name))
                    .filter(name -> CoordkitAutoConfiguration.PARTS.equals(
                            beans.getBeanDefinition(name).getFactoryBeanName()))
                    .findFirst()
                    .ifPresent(this::tryToCreate);
        }
    }

    private boolean isEagerAndNotBegun(String name) {
        return beans.containsBeanDefinition(name)
                && !beans.getBeanDefinition(name).isLazyInit()
                && !beans.isCurrentlyInCreation(name);
    }

    /** The bean's store may need beans that do not exist yet. Spring tries again in its own order. */
    private void tryToCreate(String name) {
        try {
            beans.getBean(name);
        } catch (BeanCreationException e) {
            log.debug("The bean '{}' could not be created early", name, e);
        }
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
