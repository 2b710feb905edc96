package io.coordkit;

import io.coordkit.internal.assembly.Assembly;
import io.coordkit.internal.assembly.ServiceDescription;
import io.coordkit.internal.hook.HookRunner;
import io.coordkit.observe.CoordObserver;
import io.coordkit.outbox.AsyncDestination;
import io.coordkit.outbox.Destination;
import io.coordkit.saga.Saga;
import io.coordkit.txn.ParticipantSteps;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.internal.TransportProvider;
import io.coordkit.txn.spi.TxnNames;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import org.jspecify.annotations.Nullable;

/**
 * Describes a service, and opens its {@link Coordkit}. Begin with {@link Coordkit#on}.
 *
 * <p>Locks, ids, the transaction log, guards, sagas, the outbox and inboxes all use the application's database, unless a
 * {@linkplain #set setting} names another store. A part for which you declare or set something opens at the start, and
 * continues its unfinished work. Any other part opens when you first ask the kit for it. Until then, it costs no table or
 * thread. The kit keeps up to two spare connections of the pool, so callers may hold all others at that moment.
 *
 * <p>A method throws a {@link ConfigurationException} if a name is declared twice. Not thread-safe, except for {@link
 * #kit}.
 */
public final class CoordkitSetup {
    private final ServiceDescription declared;
    private volatile @Nullable Coordkit kit;

    CoordkitSetup(DataSource database) {
        declared = new ServiceDescription(Objects.requireNonNull(database, "database"));
    }

    /**
     * Names the service. Participants in other processes {@linkplain #asks ask} for outcomes by this name. Use the same
     * name in all processes of the service. The service's transaction logs store the name, and then refuse services with
     * another one. So do its destinations and sagas while it runs. The setting {@code coordkit.name} does the same. The
     * default is {@code default}, which is not stored.
     *
     * @param name 1 to 64 printable ASCII characters without spaces
     */
    public CoordkitSetup name(String name) {
        unopened().name = TxnNames.home(name);
        return this;
    }

    /** Adds a participant in this process, for this service's own transactions or sagas. It gets a guard. */
    public <Q, R> CoordkitSetup participant(ParticipantType<Q, R> type, ParticipantSteps<Q, R> steps) {
        unopened().addOwn(type, steps);
        return this;
    }

    /**
     * Adds a participant in another process. If a {@linkplain #saga saga} has a remote step for it, it takes part in
     * sagas. Otherwise it takes part in TCC transactions and two-phase commits. Then also call
     * {@link #listen}, so that it can ask for outcomes.
     *
     * @param url such as {@code http://stock:8080} or {@code grpc://stock:7002}
     * @param access has the secret that the other service requires
     */
    public CoordkitSetup participant(ParticipantType<?, ?> type, String url, ServiceAccess access) {
        unopened().addRemote(type.name(), new ServiceDescription.Remote(url, access.shared));
        return this;
    }

    /**
     * Adds a database for {@linkplain Coordkit#twoPhase two-phase commits}, which use it by this name. The settings below
     * {@code coordkit.two-phase.databases.NAME} change its limits.
     *
     * @param source the driver's own, without a pool
     */
    public CoordkitSetup xaDatabase(String name, XADataSource source) {
        unopened().addXaDatabase(name, source);
        return this;
    }

    /** Adds the definition of a saga. Also add its older versions, as long as sagas of these versions are open. */
    public CoordkitSetup saga(Saga<?> definition) {
        unopened().sagas.add(Objects.requireNonNull(definition, "definition"));
        return this;
    }

    /**
     * Delivers this service's messages for that name to code in this process. A message is deleted when the code
     * returns, so use {@link #asyncDestination} for a client that returns a future.
     */
    public CoordkitSetup destination(String name, Destination destination) {
        unopened().addDestination(name, destination);
        return this;
    }

    /** Delivers these messages through a client that returns a future. A message stays until its future has succeeded. */
    public CoordkitSetup asyncDestination(String name, AsyncDestination destination) {
        return destination(name, destination);
    }

    /**
     * Delivers this service's messages for that name to another service, which {@linkplain #serve(String, Destination)
     * serves} the name. The URL and the access are as for a participant.
     */
    public CoordkitSetup destination(String name, String url, ServiceAccess access) {
        unopened().addRemoteDestination(name, new ServiceDescription.Remote(url, access.shared));
        return this;
    }

    /**
     * Offers a participant to other services. It gets a guard. Also call {@link #listen}. For TCC transactions, also call
     * {@link #asks} or {@link #asksNobody}.
     */
    public <Q, R> CoordkitSetup serve(ParticipantType<Q, R> type, ParticipantSteps<Q, R> steps) {
        unopened().addServed(type, steps);
        return this;
    }

    /**
     * Takes the messages that other services send to that name. Also call {@link #listen}. A message can arrive several
     * times, so use an {@linkplain Coordkit#inbox inbox}.
     */
    public CoordkitSetup serve(String name, Destination destination) {
        unopened().addServed(name, destination);
        return this;
    }

    /** As {@link #serve(String, Destination)}, for code that returns a future. The sender gets its outcome. */
    public CoordkitSetup serveAsync(String name, AsyncDestination destination) {
        return serve(name, destination);
    }

    /**
     * Tells the served participants where to ask for an outcome if neither confirm nor cancel arrives. Call this once for
     * each calling service. The participants refuse the transactions of other services.
     *
     * @param name the {@link #name} of the calling service
     * @param url where that service {@linkplain #listen listens}
     * @param access has the secret that it requires
     */
    public CoordkitSetup asks(String name, String url, ServiceAccess access) {
        unopened().addAsked(TxnNames.home(name), new ServiceDescription.Remote(url, access.shared));
        return this;
    }

    /**
     * Lets the served participants run without {@link #asks}. If a calling service dies before its decision, the
     * reservation then stays until an operator ends it, or until the participant starts with {@link #asks}.
     */
    public CoordkitSetup asksNobody() {
        unopened().asksNobody = true;
        return this;
    }

    /**
     * Starts a server without encryption. It offers what you {@link #serve}, and answers the questions of remote
     * participants. It keeps the JVM alive until the kit is closed.
     *
     * @param address with the port 0, the operating system chooses one; see {@link Coordkit#port}
     * @param access an {@code HttpAccess} for HTTP, or an {@code Access} for gRPC
     */
    public CoordkitSetup listen(InetSocketAddress address, ServiceAccess access) {
        unopened().listen(new TransportProvider.Listening(address, access, null));
        return this;
    }

    /**
     * As {@link #listen(InetSocketAddress, ServiceAccess)}, with TLS. If the files are renewed, new connections use them.
     *
     * @param certificate a PEM file with the server's certificate, followed by those of intermediate authorities
     * @param key a PEM file with its private key, in PKCS#8 without a password
     * @param clientCa a PEM file with the authorities of clients, which must then have a certificate; null for none
     */
    public CoordkitSetup listen(
            InetSocketAddress address, ServiceAccess access, Path certificate, Path key, @Nullable Path clientCa) {
        unopened()
                .listen(new TransportProvider.Listening(
                        address, access, new TransportProvider.Tls(certificate, key, clientCa)));
        return this;
    }

    /**
     * Changes a setting of {@code docs/reference/settings.md}. For example, {@code set("coordkit.locks.uri", "redis://cache:6379")}
     * moves the locks to Redis. A later value replaces an earlier one.
     *
     * @throws ConfigurationException if the key does not begin with {@code coordkit.}
     */
    public CoordkitSetup set(String key, String value) {
        if (!key.startsWith(ServiceDescription.PREFIX)) {
            throw new ConfigurationException(
                    "The key of a setting must begin with " + ServiceDescription.PREFIX + ", was '" + key + "'");
        }
        return settings(CoordkitConfig.fromMap(Map.of(key, value)));
    }

    /** As {@link #set}, for many settings, such as those of a file. It also takes their client objects. */
    public CoordkitSetup settings(CoordkitConfig config) {
        config.addTo(unopened());
        return this;
    }

    /**
     * Runs each step and delivery of this service inside the hook, which can set its tenant or user.
     *
     * @throws ConfigurationException if the service has a hook already
     */
    public CoordkitSetup hook(StepHook hook) {
        if (unopened().hook != null) {
            throw new ConfigurationException("hook(...) was called twice, but a kit has only one hook. Combine them");
        }
        declared.hook = HookRunner.of(hook);
        return this;
    }

    /** Sets the observer that receives the events of all parts. */
    public CoordkitSetup observer(CoordObserver observer) {
        unopened().observer = Objects.requireNonNull(observer, "observer");
        return this;
    }

    /**
     * Opens the kit, and continues unfinished transactions, sagas and messages. If this fails, nothing stays open.
     *
     * @throws ConfigurationException if the declarations or settings do not fit together, a module is missing, or the
     *     address is in use
     * @throws BackendUnreachableException if a store does not answer
     */
    public Coordkit open() {
        Assembly parts = new Assembly(unopened(), Map.of());
        Coordkit opening = new Coordkit(parts);
        kit = opening;
        try {
            parts.start();
            return opening;
        } catch (Throwable e) {
            kit = null;
            throw e;
        }
    }

    /**
     * Returns the kit to steps and destinations that need it, for example to send a message. Unfinished work continues
     * before {@link #open} returns, so a field with the result of {@code open} would be set too late.
     *
     * @throws IllegalStateException if {@link #open} has not been called
     */
    public Coordkit kit() {
        Coordkit opened = kit;
        if (opened == null) {
            throw new IllegalStateException("The kit is not open. Call kit() inside a step or a destination");
        }
        return opened;
    }

    private ServiceDescription unopened() {
        if (kit != null) {
            throw new IllegalStateException("This setup has opened its kit already. Begin again with Coordkit.on");
        }
        return declared;
    }
}
