package io.coordkit.lock.etcd;

import io.coordkit.BackendUnreachableException;
import io.coordkit.config.Settings;
import io.coordkit.etcd.internal.EtcdAddress;
import io.coordkit.etcd.internal.EtcdConnection;
import io.coordkit.etcd.internal.EtcdVersion;
import io.coordkit.internal.classpath.VersionConflict;
import io.coordkit.lock.LockGuarantee;
import io.coordkit.lock.LockGuarantees;
import io.coordkit.lock.etcd.EtcdRequest.Rivals;
import io.coordkit.lock.internal.backend.TryGate;
import io.coordkit.lock.spi.AdminBackend;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.ClientNames;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.lock.spi.ReadWriteBackend;
import io.coordkit.lock.spi.ReadWriteBackend.Access;
import io.coordkit.lock.spi.Renewal;
import io.etcd.jetcd.Client;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Provides locks that are stored in one etcd cluster. Thread-safe. */
final class EtcdLockBackend implements LockBackend {
    private static final Logger log = LoggerFactory.getLogger(EtcdLockBackend.class);
    private static final Duration START_LIMIT = Duration.ofSeconds(3);
    /** The first query also loads gRPC, which can take more than ten seconds with a small share of a processor. */
    private static final int START_ATTEMPTS = 7;

    private static final Duration CLOSE_WAIT = Duration.ofSeconds(1);
    private static final LockGuarantees GUARANTEES = new LockGuarantees(
            "etcd",
            Map.of(
                    LockGuarantee.FENCED,
                    "while etcd keeps its data. After a restore or a rebuild, tokens start lower, so raise the era",
                    LockGuarantee.SURVIVES_NODE_LOSS,
                    "if etcd is a cluster of three members or more",
                    LockGuarantee.FAIR,
                    "in the order of etcd's revisions, among waiters whose process keeps its lease",
                    LockGuarantee.WAKES_ONE,
                    "unless a watch ends, which wakes its waiter",
                    LockGuarantee.READ_WRITE,
                    "among holders and waiters whose process keeps its lease"));

    private final Client client;
    private final EtcdTransactions transactions;
    private final Runnable onClose;
    private final LongSupplier ticker;
    private final InstantSource wallClock;
    private final EtcdOverdueKeys overdueKeys;
    private final EtcdRenewals renewals;
    private final TryGate tries;
    private final Map<Duration, EtcdSession> open = new ConcurrentHashMap<>();
    private final Set<EtcdSession> sessions = ConcurrentHashMap.newKeySet();
    private final Set<EtcdRequest> requests = ConcurrentHashMap.newKeySet();

    private EtcdLockBackend(
            Client client, EtcdLayout layout, Runnable onClose, LongSupplier ticker, InstantSource wallClock) {
        this.client = client;
        this.transactions = new EtcdTransactions(client.getKVClient(), layout, ClientNames.next());
        this.onClose = onClose;
        this.ticker = ticker;
        this.wallClock = wallClock;
        this.overdueKeys = new EtcdOverdueKeys(client, transactions, wallClock);
        this.tries = new TryGate(ticker);
        this.renewals = new EtcdRenewals(transactions);
    }

    /** Returns a backend with a connection of its own. */
    static EtcdLockBackend connect(String uri, Settings settings) {
        EtcdAddress address = EtcdAddress.parse(uri);
        EtcdLayout layout = EtcdLayout.of(settings);
        try {
            return EtcdConnection.open(address, settings, "", client -> {
                EtcdLockBackend backend = over(client, layout, client::close, System::nanoTime, InstantSource.system());
                EtcdVersion.check(client, address, log::warn);
                return backend;
            });
        } catch (BackendUnreachableException e) {
            throw new BackendUnreachableException(address + ": " + e.getMessage(), e.getCause());
        }
    }

    /** Returns a backend whose keys have no prefix. */
    static EtcdLockBackend over(Client client, Runnable onClose, LongSupplier ticker) {
        return over(client, EtcdLayout.DEFAULT, onClose, ticker, InstantSource.system());
    }

    /**
     * Returns a backend that uses this client, after a majority of etcd's members has answered.
     *
     * @throws BackendUnreachableException if no majority answers
     */
    static EtcdLockBackend over(
            Client client, EtcdLayout layout, Runnable onClose, LongSupplier ticker, InstantSource wallClock) {
        return VersionConflict.explaining(() -> {
            EtcdLockBackend backend = new EtcdLockBackend(client, layout, onClose, ticker, wallClock);
            EtcdLockCalls calls = new EtcdLockCalls(START_LIMIT);
            EtcdOrphanGrants orphans =
                    new EtcdOrphanGrants(calls, backend.transactions, new EtcdAdminTransactions(client.getKVClient()));
            try {
                var _ = orphans.deleteFrom(calls.call("first query", START_ATTEMPTS, orphans::firstPage)
                        .join());
            } catch (CompletionException e) {
                throw e.getCause() instanceof RuntimeException cause ? cause : e;
            }
            return backend;
        });
    }

    @Override
    public LockGuarantees guarantees() {
        return GUARANTEES;
    }

    @Override
    public Candidacy stand(String name, Duration ttl, Runnable wake) {
        return request(
                name,
                new Rivals(transactions.layout().mutexPrefix(name), true),
                ttl,
                wake,
                session -> new MutexProtocol(transactions, session, name));
    }

    @Override
    public Optional<ReadWriteBackend> readWrite() {
        return Optional.of((name, access, ttl, wake) -> request(
                name,
                new Rivals(transactions.layout().rivalsPrefix(name, access), access == Access.WRITE),
                ttl,
                wake,
                session -> new ReadWriteProtocol(transactions, session, name, access)));
    }

    @Override
    public Optional<AdminBackend> admin() {
        return Optional.of(new EtcdAdmin(transactions, client));
    }

    private EtcdRequest request(
            String name, Rivals rivals, Duration ttl, Runnable wake, Function<EtcdSession, QueueProtocol> protocol) {
        return new EtcdRequest(this, name, rivals, ttl, client.getWatchClient(), wake, protocol);
    }

    long now() {
        return ticker.getAsLong();
    }

    InstantSource wallClock() {
        return wallClock;
    }

    EtcdOverdueKeys overdueKeys() {
        return overdueKeys;
    }

    TryGate tries() {
        return tries;
    }

    /** Reads whether a request has a key with this prefix. */
    CompletionStage<Boolean> isRequested(EtcdRequest by, String prefix) {
        return sessionFor(by).calls().call("lock query", () -> transactions.exists(prefix));
    }

    /** Returns the session (a lease in etcd) for this request. etcd rounds a TTL up to seconds, so these TTLs share one. */
    EtcdSession sessionFor(EtcdRequest request) {
        requests.add(request);
        return session(Duration.ofSeconds(EtcdSession.seconds(request.ttl())));
    }

    private EtcdSession session(Duration ttl) {
        EtcdSession[] fresh = new EtcdSession[1];
        EtcdSession session = open.compute(ttl, (key, current) -> {
            if (current != null && current.isOpen()) {
                return current;
            }
            fresh[0] = new EtcdSession(client, transactions, ttl, ticker);
            return fresh[0];
        });
        if (fresh[0] == session) {
            sessions.removeIf(EtcdSession::isOver);
            open.values().removeIf(EtcdSession::isOver);
            sessions.add(session);
            session.open();
        }
        return session;
    }

    /** Whether a lease belongs to this client. */
    boolean owns(long lease) {
        return sessions.stream().anyMatch(session -> session.has(lease));
    }

    /** Removes a request that has ended from the list of requests. */
    void remove(EtcdRequest request) {
        requests.remove(request);
    }

    /**
     * The calls to one member of the cluster share an HTTP/2 connection, and etcd rarely changes their order. If the
     * calls go to several members, a release can arrive late more often.
     */
    @Override
    public boolean keepsOrder() {
        return true;
    }

    @Override
    public List<CompletionStage<Renewal>> renew(List<Candidacy> due) {
        List<EtcdQueueEntry> holders =
                due.stream().map(one -> ((EtcdRequest) one).holder()).toList();
        Map<EtcdQueueEntry, CompletableFuture<Renewal>> answers = renewals.renew(holders, now());
        return due.stream()
                .map(EtcdRequest.class::cast)
                .<CompletionStage<Renewal>>map(request ->
                        Objects.requireNonNull(answers.get(request.holder())).thenApply(request::withinTtl))
                .toList();
    }

    @Override
    public void close() {
        overdueKeys.close();
        requests.forEach(request -> request.watch().stop());
        CompletableFuture<?>[] revoked =
                sessions.stream().map(EtcdSession::close).toArray(CompletableFuture<?>[]::new);
        try {
            CompletableFuture.allOf(revoked).get(CLOSE_WAIT.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (TimeoutException | ExecutionException leasesExpireByThemselves) {
            // No lock is blocked meanwhile, because these leases have no keys.
        } finally {
            onClose.run();
        }
    }
}
