package io.coordkit;

import io.coordkit.internal.assembly.Assembly;
import io.coordkit.internal.assembly.DeclaredLocks;
import io.coordkit.internal.assembly.ServiceBuilder;
import io.coordkit.internal.assembly.ServiceDescription;
import io.coordkit.internal.hook.HookRunner;
import io.coordkit.internal.logging.LogText;
import io.coordkit.observe.CoordObserver;
import io.coordkit.outbox.AsyncDestination;
import io.coordkit.outbox.Destination;
import io.coordkit.saga.Saga;
import io.coordkit.txn.ParticipantSteps;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.internal.TransportProvider;
import io.coordkit.txn.internal.TxnNames;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import org.jspecify.annotations.Nullable;

/**
 * A builder that configures a service and opens its {@link Coordkit} instance. Get the builder from
 * {@link Coordkit#on}.
 *
 * <p>Locks, IDs, the transaction log, guard tables, sagas, the outbox and inboxes all use the application's database,
 * unless a {@linkplain #set setting} names another store.
 *
 * <p>Each of these components opens only if it is needed. If you declare a saga, for example, the sagas open in
 * {@link #open} and unfinished sagas resume. The same holds for any component that has a declaration or a setting. The
 * other components open lazily, and create no table or thread before their first use.
 *
 * <p>The application's threads may hold all connections of the pool when a component opens. So the {@code Coordkit}
 * instance keeps up to two reserved connections.
 *
 * <p>A method throws a {@link ConfigurationException} if a name is declared twice. Not thread-safe, except for {@link
 * #kit}.
 */
public final class CoordkitSetup {
    private final ServiceBuilder declared;
    private volatile @Nullable Coordkit kit;

    CoordkitSetup(DataSource database) {
        declared = new ServiceBuilder(Objects.requireNonNull(database, "database"));
    }

    /**
     * Sets the name of this service, such as {@code shop}. Use the same name in all processes of the service. Remote
     * participants use the name to {@linkplain #asks ask} this service for the outcome of a transaction. The setting
     * {@code coordkit.name} does the same as this method.
     *
     * <p>The name also keeps services apart that use the same tables. A transaction log stores the name permanently,
     * and rejects a service with another name. While this service runs, it also claims its destinations and sagas, so
     * that another service does not take their work. See {@code docs/production/service-names.md}.
     *
     * <p>Without a name, the service is called {@code default}. That name is not stored, and claims nothing.
     *
     * @param name 1 to 64 printable ASCII characters without spaces
     */
    public CoordkitSetup name(String name) {
        unopened().name(TxnNames.home(name));
        return this;
    }

    /**
     * Adds a participant in this process, for this service's own transactions or sagas. Coordkit records its calls in a
     * guard table, which makes them idempotent.
     */
    public <Q, R> CoordkitSetup participant(ParticipantType<Q, R> type, ParticipantSteps<Q, R> steps) {
        unopened().addOwn(type, steps);
        return this;
    }

    /**
     * Adds a participant that runs in another process. If a remote step of a declared {@linkplain #saga saga} names the
     * participant, it is used for sagas. Otherwise it is used for TCC transactions and two-phase commits. In the second
     * case, also call {@link #listen}, so that the participant can ask this service for outcomes. Without a server,
     * {@link #open} fails.
     *
     * @param url such as {@code http://stock:8080} or {@code grpc://stock:7002}
     * @param access has the secret that the other service requires
     */
    public CoordkitSetup participant(ParticipantType<?, ?> type, String url, ServiceAccess access) {
        unopened().addRemote(type.name(), new ServiceDescription.Remote(url, access.shared));
        return this;
    }

    /**
     * Makes each try, confirm and cancel of a participant run under {@linkplain Coordkit#locks locks}, such as one lock
     * for each product of an order. A step gets all its locks or none. They are acquired before its database transaction,
     * and released after it. Only the try gets a lock by {@code step.hold(name)}, for a fence.
     *
     * <p>If a lock stays busy, the try is refused with the business code {@code busy}. A confirm or cancel waits as long
     * as a try, but at least 3 s, and is then retried. If the lock store does not answer, the coordinator retries the
     * call. The locks open in {@link #open}, which also checks the arguments.
     *
     * @param type the same object that you pass to {@code participant} or {@code serve}, together with {@code TccSteps}
     * @param wait how long a try waits for all its locks; zero to 366 days
     * @param names returns the names of the locks for a request, or none. It runs before each step. It may throw a
     *     {@link io.coordkit.txn.RefusedException}, but not for a request that it has accepted before
     */
    public <Q> CoordkitSetup locking(
            ParticipantType<Q, ?> type, Duration wait, Function<? super Q, ? extends Collection<String>> names) {
        unopened().addLocking(new DeclaredLocks<>(type, wait, names, false));
        return this;
    }

    /**
     * As {@link #locking}, but confirms and cancels run without locks. That is right only if no holder of a lock
     * overwrites what they change, for example because all writers only add and subtract in SQL.
     */
    public <Q> CoordkitSetup lockingTries(
            ParticipantType<Q, ?> type, Duration wait, Function<? super Q, ? extends Collection<String>> names) {
        unopened().addLocking(new DeclaredLocks<>(type, wait, names, true));
        return this;
    }

    /**
     * Adds a database for {@linkplain Coordkit#twoPhase two-phase commits}, which use it by this name. The settings below
     * {@code coordkit.two-phase.databases.NAME} change its limits.
     *
     * @param source the XA data source of the JDBC driver itself, without a pool around it
     */
    public CoordkitSetup xaDatabase(String name, XADataSource source) {
        unopened().addXaDatabase(name, source);
        return this;
    }

    /** Adds the definition of a saga. Also add its older versions, as long as sagas of these versions are open. */
    public CoordkitSetup saga(Saga<?> definition) {
        unopened().addSaga(definition);
        return this;
    }

    /**
     * Registers code in this process that receives the outbox's messages for a destination, such as {@code mail}. The
     * outbox deletes a message as soon as the code returns. If the code only starts the delivery and returns a future,
     * use {@link #asyncDestination} instead. Otherwise a message is lost when its future fails.
     */
    public CoordkitSetup destination(String name, Destination destination) {
        unopened().addDestination(name, destination);
        return this;
    }

    /**
     * Registers a destination whose code returns a future, such as the client of a broker. The outbox keeps each
     * message until its future has succeeded.
     */
    public CoordkitSetup asyncDestination(String name, AsyncDestination destination) {
        return destination(name, destination);
    }

    /**
     * Sends the outbox's messages for a destination to another service. That service must
     * {@linkplain #serve(String, Destination) serve} a destination of the same name. For the URL and the access, see
     * {@link #participant(ParticipantType, String, ServiceAccess)}.
     */
    public CoordkitSetup destination(String name, String url, ServiceAccess access) {
        unopened().addRemoteDestination(name, new ServiceDescription.Remote(url, access.shared));
        return this;
    }

    /**
     * Offers a participant to other services. Coordkit records its calls in a guard table, which makes them idempotent.
     * Also call {@link #listen}. For TCC transactions, also call {@link #asks} or {@link #asksNobody}.
     */
    public <Q, R> CoordkitSetup serve(ParticipantType<Q, R> type, ParticipantSteps<Q, R> steps) {
        unopened().addServed(type, steps);
        return this;
    }

    /**
     * Receives the messages that other services send to the destination with this name. Also call {@link #listen}. A
     * message can arrive several times, so use an {@linkplain Coordkit#inbox inbox}.
     */
    public CoordkitSetup serve(String name, Destination destination) {
        unopened().addServed(name, destination);
        return this;
    }

    /**
     * As {@link #serve(String, Destination)}, for code that returns a future. The sending service gets its
     * acknowledgement when the future succeeds. If the future fails, that service retries the message.
     */
    public CoordkitSetup serveAsync(String name, AsyncDestination destination) {
        return serve(name, destination);
    }

    /**
     * Sets where the participants from {@code serve} ask for the outcome of a transaction. For example, a shop reserves
     * stock here and then crashes, so neither a confirm nor a cancel arrives. The stock participant then asks the shop
     * whether the order was committed.
     *
     * <p>Call this method once for each calling service. The participants refuse the transactions of all services that
     * you have not named here.
     *
     * @param name the {@link #name} of the calling service
     * @param url where that service {@linkplain #listen listens}
     * @param access contains the secret that the calling service requires
     */
    public CoordkitSetup asks(String name, String url, ServiceAccess access) {
        unopened().addAsked(TxnNames.home(name), new ServiceDescription.Remote(url, access.shared));
        return this;
    }

    /**
     * Declares that the participants from {@code serve} never ask for outcomes. Call this method instead of
     * {@link #asks}.
     *
     * <p>This has a risk. If a calling service dies after a try and before its decision, no cancel arrives. The
     * reservation stays until you restart the participant with {@link #asks}.
     */
    public CoordkitSetup asksNobody() {
        unopened().askNobody();
        return this;
    }

    /**
     * Starts a server without encryption. Through it, other services call the participants and destinations that you
     * {@link #serve}. Remote participants also use it to ask for the outcomes of this service's transactions. It keeps
     * the JVM alive until the {@link Coordkit} instance is closed. The close first tells callers to reconnect, so that
     * they reach another instance.
     *
     * @param address where to listen. With the port 0, the operating system chooses a free port; see
     *     {@link Coordkit#port}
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
     * @param clientCa a PEM file with the certificate authorities for clients. Each client must then send a certificate
     *     from one of them. Null if clients need no certificate
     */
    public CoordkitSetup listen(
            InetSocketAddress address, ServiceAccess access, Path certificate, Path key, @Nullable Path clientCa) {
        unopened()
                .listen(new TransportProvider.Listening(
                        address, access, new TransportProvider.Tls(certificate, key, clientCa)));
        return this;
    }

    /**
     * Declares that the application's own gRPC server takes the calls of other services. Call this method instead of
     * {@link #listen}. After {@link #open}, add {@code GrpcServices.of(kit, access)} to that server.
     */
    public CoordkitSetup useOwnServer() {
        unopened().useOwnServer();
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
            throw new ConfigurationException("The key of a setting must begin with " + ServiceDescription.PREFIX
                    + ", was '" + LogText.excerpt(key) + "'");
        }
        return settings(CoordkitConfig.fromMap(Map.of(key, value)));
    }

    /**
     * Applies many settings at once, such as those of a file; see {@link #set}. If you have passed clients of stores to
     * {@link CoordkitConfig#withClients}, such as a Redis client, they are added too.
     */
    public CoordkitSetup settings(CoordkitConfig config) {
        config.addTo(unopened());
        return this;
    }

    /**
     * Sets a hook that runs around each step and each delivery of this service, for example to set the current tenant
     * or user.
     *
     * @throws ConfigurationException if the service has a hook already
     */
    public CoordkitSetup hook(StepHook hook) {
        if (unopened().hasHook()) {
            throw new ConfigurationException("hook(...) was called twice, but a kit has only one hook. Combine them");
        }
        declared.hook(HookRunner.of(hook));
        return this;
    }

    /** Sets the observer that receives the events of all components. */
    public CoordkitSetup observer(CoordObserver observer) {
        unopened().observer(Objects.requireNonNull(observer, "observer"));
        return this;
    }

    /**
     * Opens the {@link Coordkit} instance, and resumes unfinished transactions, sagas and messages. If this fails,
     * nothing stays open.
     *
     * @throws ConfigurationException if the declarations or settings do not fit together, a module is missing, or the
     *     address is in use
     * @throws BackendUnreachableException if a store does not answer
     */
    public Coordkit open() {
        Assembly parts = new Assembly(unopened().build(), Map.of());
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
     * Returns the {@link Coordkit} instance, for use inside steps and destinations. For example, a step needs the
     * instance to send a message.
     *
     * <p>After a restart, unfinished steps can run before {@link #open} has returned. A field to which you assign the
     * result of {@code open} is still null then. So let such code call this method instead.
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

    private ServiceBuilder unopened() {
        if (kit != null) {
            throw new IllegalStateException("This setup has opened its kit already. Begin again with Coordkit.on");
        }
        return declared;
    }
}
