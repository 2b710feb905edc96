package io.coordkit.samples.discovery;

import io.coordkit.BackendUnreachableException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the address of a running service in etcd or ZooKeeper, so that clients find it with {@link DiscoveredService}.
 *
 * <p>The registration is renewed until {@link #close}. If the store was away or has lost the registration, the service
 * is registered again within a few seconds. If the process is killed, the store deletes the registration after 10 s.
 *
 * <p>Register when the server accepts calls. Close the registration before the server, so that no client finds a server
 * that rejects calls. Thread-safe.
 */
public final class Registration implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Registration.class);
    private static final Duration RENEW_EVERY = ServiceStore.LEASE.dividedBy(4);
    private static final Duration MAX_CLOSE = ServiceStore.MAX_WAIT.multipliedBy(2);

    private final StoreUri uri;
    private final String service;
    private final String address;
    private final CountDownLatch closing = new CountDownLatch(1);
    private final CountDownLatch deregistered = new CountDownLatch(1);
    private boolean isRegistered;
    private boolean isFailing;

    private Registration(StoreUri uri, String service, String address) {
        this.uri = uri;
        this.service = service;
        this.address = address;
    }

    /**
     * Registers a service in the background.
     *
     * @param uri the store. If the URI has a service, that is the registered name
     * @param service the name of the service, unless the URI has one
     * @param address the {@code HOST:PORT} at which clients reach the service
     */
    public static Registration of(StoreUri uri, String service, String address) {
        Registration registration = new Registration(uri, uri.service().orElse(service), address);
        Thread thread = new Thread(registration::run, "registration-" + service);
        thread.setDaemon(true);
        thread.start();
        return registration;
    }

    private void run() {
        try (ServiceStore store = ServiceStore.open(uri)) {
            do {
                renew(store);
            } while (!closing.await(RENEW_EVERY.toMillis(), TimeUnit.MILLISECONDS));
            store.deregister();
            deregistered.countDown();
            log.info("{} at {} is no longer registered in {}", service, address, uri);
        } catch (BackendUnreachableException e) {
            log.warn("{} at {} stays registered until its lease ends: {}", service, address, e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            deregistered.countDown();
        }
    }

    private void renew(ServiceStore store) throws InterruptedException {
        try {
            store.register(service, address);
            if (!isRegistered) {
                log.info("{} at {} is registered in {}", service, address, uri);
            }
            isRegistered = true;
            isFailing = false;
        } catch (BackendUnreachableException e) {
            if (!isFailing) {
                log.warn("{} at {} is not registered. Trying again: {}", service, address, e.getMessage());
            }
            isRegistered = false;
            isFailing = true;
        }
    }

    /** Removes the registration. If the store does not answer, returns after a few seconds. */
    @Override
    public void close() {
        closing.countDown();
        try {
            if (!deregistered.await(MAX_CLOSE.toMillis(), TimeUnit.MILLISECONDS)) {
                log.warn("{} has not answered for {}, so {} may stay registered", uri, MAX_CLOSE, address);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
