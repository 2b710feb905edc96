package io.coordkit.lock.zookeeper;

import io.coordkit.config.Settings;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.LockRuntime;
import io.coordkit.lock.Locks;
import io.coordkit.observe.CoordObserver;
import io.coordkit.zookeeper.internal.ZooKeeperAddress;
import org.apache.curator.framework.CuratorFramework;

/**
 * Creates clients for locks on ZooKeeper, through the client library Curator. ZooKeeper must be version 3.8 or later.
 * Each lock request is an ephemeral sequential node, and the node with the lowest number holds the lock.
 *
 * <p>Locks remain available if the ensemble loses a minority of its servers. Acquiring a free lock takes one round
 * trip. A release wakes only the next waiter. Each holder gets a fencing token, with which the guarded data can reject
 * writes of older holders. The token is the ID of the transaction that created the request's node, so it rises with
 * every holder.
 *
 * <p>If the connection is lost, the client reports its locks as lost after two thirds of the session timeout. This time
 * counts from the moment when the last confirmed request to the leader was sent. The nodes of requests that have ended
 * are deleted, and a failed deletion is retried until it succeeds. Empty queues are deleted too.
 *
 * <p>A lock with a lease is a persistent node. When the lease has expired, the node is deleted by the next request for
 * that lock, or by the next call of {@code inspect} or {@code list}. Locks without a lease do not depend on the
 * servers' wall clocks.
 *
 * <h2>What is not promised</h2>
 *
 * <ul>
 *   <li>If the ensemble loses its data, fencing tokens start again from low numbers, and fences reject them. Then raise
 *       the era, a number in the configuration of your fences. With a higher era, fences accept lower tokens
 *   <li>A lease ends by the wall clock of ZooKeeper's leader. If that clock is set forward, or the next leader's clock
 *       is ahead, running leases end earlier by the difference, and their holders are not told
 *   <li>If a lock client is closed while the holder of a read-write lock still works, that lock needs the session for
 *       the rest of its TTL. A connection from {@code connect} stays open that long. If you close your own Curator
 *       client earlier, ZooKeeper frees the lock. A mutex gets a lease instead, and so outlives the session
 *   <li>Threads of different processes do not get the lock in the order of their requests, unless
 *       {@link LockOptions#fair} is set. Without it, a process queues only once for all its waiters, and hands the lock
 *       over among them first. With it, each waiter queues for itself
 * </ul>
 *
 * <h2>Requirements</h2>
 *
 * <p>Set {@code syncLimit} and {@code tickTime} on the servers so that their product is below a third of the TTL.
 * Before ZooKeeper 3.10, a leader that is cut off from the other servers still confirms sessions for up to
 * {@code syncLimit} ticks. If this time is too long, a lock holder that is connected to that leader may notice the loss
 * of its lock only after another client has acquired it. Until then, only fencing tokens protect writes.
 *
 * <p>If a process dies, its locks stay blocked for the session timeout. With {@code connect}, the session timeout is
 * the TTL, within the limits of the servers' {@code minSessionTimeout} and {@code maxSessionTimeout}. A session timeout
 * shorter than three quarters of the TTL is rejected.
 *
 * <p>{@code admin().list} reads the names of all locks in one answer. If you pass your own Curator client, the size of
 * an answer is limited by its {@code jute.maxbuffer}, 1 MiB by default. A larger answer ends the client's session, and
 * all its locks are lost. If there are more than a few thousand names, raise the limit in the client's
 * {@code ZKClientConfig}. A connection that was opened by URI accepts 256 MiB.
 *
 * <p>{@code admin().page} also reads all names at once, and keeps them in memory until the last page. With your own
 * Curator client, it fails if {@code jute.maxbuffer} has less than 256 bytes for each lock. By default, that allows
 * about 4,000 locks. If your names are longer, raise the limit further.
 *
 * <h2>Addresses</h2>
 *
 * <p>{@code zk://[user:password@]host[:port][,host[:port]...][/chroot]} lists all servers. With {@code zks}, the
 * connection uses TLS. The servers then need a {@code secureClientPort}, and their certificates must contain the host
 * names.
 *
 * <p>User and password are percent-encoded. The client uses them for ZooKeeper's authentication scheme {@code digest},
 * and only this user can then access the nodes of the locks. ZooKeeper accepts any user and password at the login. So a
 * wrong password is noticed only when the client accesses nodes that were created with the right one.
 *
 * <p>A {@code password-file} is read every 2 s. ZooKeeper treats a new password as another user, who cannot access the
 * existing nodes. So after a change, the client grants the new password the same rights on these nodes. It also keeps
 * the earlier passwords until it is closed, and removes no rights.
 *
 * <p>ZooKeeper also treats a client certificate as a user. If you use a certificate and a password, each of the two
 * users can access the nodes. For other ways to log in, such as SASL, or for other access rights, configure your own
 * Curator client and pass it to {@code using}.
 *
 * <h2>Settings</h2>
 *
 * <p>{@code docs/reference/settings.md} lists the settings below {@code coordkit.locks}.
 *
 * <p>The returned clients are thread-safe.
 *
 * <h2>Password rotation</h2>
 *
 * <ol>
 *   <li>Write the new password into each process's file, and keep the same user. A process detects the change within
 *       4 s.
 *   <li>Wait until all running processes have logged "the new password is in use". Only then start further processes
 *       with the new password.
 * </ol>
 *
 * <p>The old password still works after these steps. To revoke it:
 *
 * <ol>
 *   <li>Do a rolling restart. Until its restart, a process still allows the old password on the znodes that it creates.
 *   <li>Compute the hash of the new password: {@code printf %s 'USER:PASSWORD' | openssl sha1 -binary | base64}.
 *   <li>In {@code zkCli.sh}, log in with {@code addauth digest USER:PASSWORD}.
 *   <li>Run {@code setAcl -R /coordkit digest:USER:HASH:cdrwa}. Now only the new password can access Coordkit's znodes.
 * </ol>
 *
 * <p>If you use a chroot or a key prefix, put it before {@code /coordkit} in the {@code setAcl} command. For the chroot
 * {@code /apps} and the prefix {@code shop}, the path is {@code /apps/shop/coordkit}. Also run {@code setAcl} without
 * {@code -R} for {@code /apps/shop}, and for {@code /apps} unless other accounts share that znode.
 *
 * <p>Without a password file, you must add the new ZooKeeper password manually. Log in with the old password, and run
 * {@code setAcl} as in step 4 with both hashes: {@code digest:USER:OLD:cdrwa,digest:USER:NEW:cdrwa}. Keep the old hash
 * while any process uses that password, or that process loses its locks.
 *
 * <p>Rotate ZooKeeper passwords rarely, because each rotation lengthens every znode's ACL. If the servers set the
 * system property {@code zookeeper.DigestAuthenticationProvider.digestAlg}, set it in your processes too.
 */
public final class ZooKeeperLocks {
    private ZooKeeperLocks() {}

    /**
     * Creates a lock client that uses the session of the caller's own Curator client, with default options. The Curator
     * client must be started.
     */
    public static LockClient using(CuratorFramework curator) {
        return using(curator, LockOptions.DEFAULTS, CoordObserver.NONE);
    }

    /**
     * Creates a lock client that uses the session of the caller's own Curator client, which must be started. The caller
     * closes the Curator client. Its namespace, credentials, access rights (ACLs) and retry policy also apply to the
     * locks.
     *
     * @throws io.coordkit.BackendUnreachableException if ZooKeeper does not answer
     * @throws io.coordkit.ConfigurationException if the Curator client is not started, or its session timeout is too
     *     short for the TTL
     */
    public static LockClient using(CuratorFramework curator, LockOptions options, CoordObserver observer) {
        return Locks.on(
                ZooKeeperLockBackend.over(curator, options.ttl(), () -> {}), options, LockRuntime.standard(observer));
    }

    /** Creates a lock client with its own connection and default options. */
    public static LockClient connect(String uri) {
        return connect(uri, LockOptions.DEFAULTS, CoordObserver.NONE);
    }

    /**
     * Creates a lock client with its own connection, which is closed with the client.
     *
     * @param uri an address in the form that the description of this class shows; the chroot is created if it is
     *     missing
     * @throws io.coordkit.ConfigurationException if the URI is malformed, the servers allow only sessions that are too
     *     short for the TTL, or the user may not access the existing nodes
     * @throws io.coordkit.BackendUnreachableException if ZooKeeper does not answer, or the TLS handshake fails
     */
    public static LockClient connect(String uri, LockOptions options, CoordObserver observer) {
        return Locks.on(
                ZooKeeperLockBackend.open(ZooKeeperAddress.parse(uri), options.ttl(), Settings.NONE, false),
                options,
                LockRuntime.standard(observer));
    }
}
