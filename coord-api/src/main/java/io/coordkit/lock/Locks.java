package io.coordkit.lock;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.lock.internal.engine.LockOpener;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.observe.CoordObserver;

/** Static factories for distributed lock clients ({@link LockClient}). */
public final class Locks {
    private Locks() {}

    /**
     * Opens a client for a lock store, with default options. The backend's module must be on the class path.
     *
     * @param uri the address of the store, for example {@code redis://localhost:6379}
     * @throws ConfigurationException if the URI is malformed or no module supports its scheme
     * @throws io.coordkit.BackendUnreachableException if the store does not answer
     */
    public static LockClient open(String uri) {
        return open(uri, Settings.NONE, CoordObserver.NONE);
    }

    /**
     * Opens a client for a lock store.
     *
     * @param uri the address of the store, or {@code app:} and the name of a client object in the settings
     * @param settings {@code ttl}, {@code hand-overs}, {@code leased-requests}, {@code fair}, {@code require}, {@code lazy}, and the settings of
     *     the backend. If {@code lazy} is true and the store does not answer, the client is opened nevertheless.
     * @throws ConfigurationException if the URI or a setting is malformed, the backend does not have one of the
     *     settings, no module supports the scheme, or the settings demand a guarantee that the backend does not give
     * @throws io.coordkit.BackendUnreachableException if the store does not answer
     */
    public static LockClient open(String uri, Settings settings, CoordObserver observer) {
        LockClient locks = LockOpener.open(uri, settings, PartContext.alone().orNamed("locks"), observer);
        try {
            settings.refuseUnread();
        } catch (ConfigurationException unknown) {
            locks.close();
            throw unknown;
        }
        return locks;
    }

    /**
     * Creates a client on the given backend. Closing the client closes the backend and the runtime.
     *
     * @param runtime the clock, threads and observer of the client
     * @throws ConfigurationException if the options are fair and the backend does not guarantee
     *     {@link LockGuarantee#FAIR}. The backend and the runtime are then closed
     */
    public static LockClient on(LockBackend backend, LockOptions options, LockRuntime runtime) {
        try {
            LockOpener.requireFair(backend, options, "fair");
        } catch (ConfigurationException e) {
            runtime.close();
            backend.close();
            throw e;
        }
        return new BackendLockClient(backend, options, runtime);
    }
}
