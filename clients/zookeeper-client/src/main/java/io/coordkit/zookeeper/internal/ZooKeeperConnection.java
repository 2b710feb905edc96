package io.coordkit.zookeeper.internal;

import io.coordkit.BackendUnreachableException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.Credentials;
import io.coordkit.internal.classpath.VersionConflict;
import io.coordkit.internal.concurrent.BoundedClose;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.apache.curator.RetryPolicy;
import org.apache.curator.RetrySleeper;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.api.ACLProvider;
import org.apache.curator.utils.ZookeeperFactory;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.ACL;

/** A Curator client that Coordkit has opened itself, and its login. Thread-safe. */
public final class ZooKeeperConnection {
    private static final Duration CONNECTION_TIMEOUT = Duration.ofSeconds(2);

    private final CuratorFramework curator;
    private final DigestLogin login;
    private final boolean hasAccount;

    private ZooKeeperConnection(CuratorFramework curator, DigestLogin login, boolean hasAccount) {
        this.curator = curator;
        this.login = login;
        this.hasAccount = hasAccount;
    }

    /**
     * Connects to ZooKeeper, and creates the object that owns the connection. Reads the settings {@code user},
     * {@code password}, {@code password-file}, {@code ca}, {@code keystore}, {@code keystore-password} and
     * {@code key-prefix}.
     *
     * @param session the session timeout
     * @param keyStart the prefix before these keys, such as {@code worker-}; may be empty
     * @param isInspected whether an operator's tool connects, which must create nothing
     * @param owner creates the owner. If it fails, this method closes the connection
     */
    public static <T> T open(
            ZooKeeperAddress address,
            Duration session,
            Settings settings,
            String keyStart,
            boolean isInspected,
            Function<ZooKeeperConnection, T> owner) {
        return VersionConflict.explaining(() -> connect(address, session, settings, keyStart, isInspected, owner));
    }

    private static <T> T connect(
            ZooKeeperAddress address,
            Duration session,
            Settings settings,
            String keyStart,
            boolean isInspected,
            Function<ZooKeeperConnection, T> owner) {
        Credentials account = address.credentials(settings, keyStart);
        String chroot = address.chroot().isEmpty() ? "" : "/" + address.chroot();
        String top = address.top(settings, keyStart).substring(isInspected ? chroot.length() : 0);
        ZKClientConfig config = ZooKeeperTls.config(address, settings, keyStart);
        if (address.tls()) {
            ZooKeeperTls.requireHandshake(address, config);
        }
        DigestLogin login = new DigestLogin(account, top);
        CuratorFrameworkFactory.Builder builder = builder(address, session).zookeeperFactory(sessions(config, login));
        if (isInspected) { // the chroot is not created then
            builder.namespace(null).connectString(address.servers() + chroot);
        }
        boolean hasAccount = account.user().isPresent();
        if (hasAccount) {
            builder.aclProvider(CREATOR_ONLY);
        }
        ZooKeeperConnection connection = new ZooKeeperConnection(builder.build(), login, hasAccount);
        try {
            connection.curator.start();
            return owner.apply(connection);
        } catch (RuntimeException | LinkageError e) {
            connection.closeWithinLimit();
            if (e instanceof BackendUnreachableException && address.tls()) {
                // A server that was too busy before may now report why it rejects the handshake.
                ZooKeeperTls.requireHandshake(address, config);
            }
            throw e;
        }
    }

    private static CuratorFrameworkFactory.Builder builder(ZooKeeperAddress address, Duration session) {
        return CuratorFrameworkFactory.builder()
                .connectString(address.servers())
                .namespace(address.chroot()) // Curator creates it, unlike a chroot in the connect string
                .sessionTimeoutMs((int) session.toMillis())
                .connectionTimeoutMs((int) Math.min(session.toMillis(), CONNECTION_TIMEOUT.toMillis()))
                .ensembleTracker(false) // the URI says which servers to use
                .retryPolicy(NO_RETRY);
    }

    /** The builder must not get the configuration, because Curator would then bypass this factory. */
    private static ZookeeperFactory sessions(ZKClientConfig config, DigestLogin login) {
        return (servers, timeout, watcher, readOnly) -> {
            ZooKeeper session = new ZooKeeper(servers, timeout, watcher, readOnly, config);
            login.logIn(session);
            return session;
        };
    }

    /** Returns the started client. */
    public CuratorFramework curator() {
        return curator;
    }

    /** Returns whether the client logs in with a user and a password. */
    public boolean hasAccount() {
        return hasAccount;
    }

    /** Ends the session, and waits for the server's answer. If the server hangs, this takes until the session expires. */
    public void close() {
        login.close();
        curator.close();
    }

    /** As {@link #close}, but waits for at most 2 s. */
    public void closeWithinLimit() {
        BoundedClose.run("zookeeper", CONNECTION_TIMEOUT, this::close);
    }

    /** If the client has a user and a password, only that user may access the nodes that it creates. */
    private static final ACLProvider CREATOR_ONLY = new ACLProvider() {
        @Override
        public List<ACL> getDefaultAcl() {
            return ZooDefs.Ids.CREATOR_ALL_ACL;
        }

        @Override
        public List<ACL> getAclForPath(String path) {
            return ZooDefs.Ids.CREATOR_ALL_ACL;
        }
    };

    /** Curator does not retry failed calls, because lock clients and ID generators retry them themselves. */
    private static final RetryPolicy NO_RETRY = new RetryPolicy() {
        @Override
        public boolean allowRetry(int retryCount, long elapsedTimeMs, RetrySleeper sleeper) {
            return false;
        }

        @Override
        public boolean allowRetry(Throwable exception) {
            return false;
        }
    };
}
