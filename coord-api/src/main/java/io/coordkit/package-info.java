/**
 * The entry point: {@link io.coordkit.Coordkit} opens distributed locks, IDs, transactions, sagas and the outbox.
 *
 * <h2>Opening components individually</h2>
 *
 * <ul>
 *   <li>Locks: {@code SqlLocks.using}, {@code RedisLocks.using}, {@code RedlockLocks.using}, {@code EtcdLocks.using},
 *       {@code ZooKeeperLocks.using}, and on Lettuce {@code RedisLocks.on(LettuceRedis.of(client))}.
 *   <li>IDs: {@code SegmentIds.over}, {@code SnowflakeIds.leased}, and for thousands of generators
 *       {@code Segments.over}. Their stores come from {@code SqlRangeAllocator}, {@code SqlRangeGroup} for several
 *       databases, {@code SqlWorkerLeases}, {@code RedisIds}, {@code EtcdIds} and {@code ZooKeeperIds}.
 *       {@code WorkerLeases} supplies worker IDs without a store.
 *   <li>Transactions: {@code TccCoordinator.builder}, {@code TwoPhaseCoordinator.builder},
 *       {@code GuardedParticipant.on}, {@code GuardedSagaParticipant.on} and {@code XaParticipant.on}. A coordinator
 *       needs a log: {@code SqlTxnLog.using}, or {@code FileTxnLog.open} for a single process.
 *   <li>Sagas and the outbox: {@code SqlSagas.builder} and {@code SqlOutbox.builder}.
 *   <li>Calls over your own gRPC channel or server: {@code GrpcParticipants}, {@code GrpcSagas} and {@code GrpcMessages}.
 * </ul>
 *
 * <p>{@code Coordkit.builder()} combines such components in one instance. These rules apply to them:
 *
 * <ul>
 *   <li>Close every object that you open, including a {@code RangeAllocator}. Allow time for that at the shutdown.
 *       Coordkit never closes a client or data source that you have passed to it.
 *   <li>A component that you open yourself reads no settings. So it ignores {@code coordkit.schema}, and you must pass
 *       the schema to its builder or factory method.
 *   <li>Sagas or an outbox that you open in this way have no service name. So they cannot detect that another service
 *       uses the same tables.
 *   <li>If your delivery function returns a future, register it with {@code deliverToAsync}. {@code deliverTo} does not
 *       wait for the future, and so can lose messages.
 *   <li>Without Spring, a hook for tenants that you give to {@code Coordkit.on} does not apply to components that you
 *       open yourself.
 * </ul>
 *
 * <h2>The port of {@code listen} at shutdown</h2>
 *
 * <p>The server that you start with {@code listen} normally closes its port when the shutdown begins. If your service
 * calls remote participants, the port stays open until the running steps have ended, so that those participants can
 * still query a transaction's outcome. A gRPC caller that reconnects to that port is told of the shutdown, and then
 * prefers the name's other addresses. A channel that you pass yourself does not.
 *
 * <h2>Wake-ups on PostgreSQL</h2>
 *
 * <p>Above about 1,000 sending transactions per second, a process notifies the others only every 150 ms, because each
 * notification makes all of them query the table. It sends no wake-up if the sender's transaction stays open for more
 * than a minute, or for a destination with more than 256 blocked or claimed keys. To learn of your commit, it polls
 * {@code pg_xact_status}, each time on a borrowed connection.
 *
 * <p>The listener returns its connection within about 50 ms when the pool is exhausted, or after a second while a
 * thread waits for a lock. It also swaps the connection every 25 s, or after half of the pool's timeout for leaked
 * connections, so pool metrics show one more active connection.
 *
 * <h2>On the module path</h2>
 *
 * <p>Coordkit's jars are automatic modules with fixed names, so {@code jlink} rejects them. Your module requires
 * {@code io.coordkit}, {@code org.slf4j} and, if it uses a {@code Connection}, {@code java.sql}. Automatic modules
 * cannot declare their dependencies, so start Java with {@code --add-modules ALL-MODULE-PATH}. Some third-party jars
 * require missing modules or share a package, and must be on the class path:
 *
 * <ul>
 *   <li>Redis: {@code netty-codec}, {@code netty-codec-marshalling}, {@code netty-codec-protobuf}
 *   <li>ZooKeeper: {@code zookeeper}, {@code zookeeper-jute}
 *   <li>gRPC and etcd: {@code jsr305}
 * </ul>
 *
 * <p>In a smaller Java runtime, keep {@code java.net.http} for {@code txn-http}, and {@code jdk.httpserver} for
 * {@code TxnServer}. Only {@code TxnServlet} needs the Servlet API.
 */
@NullMarked
package io.coordkit;

import org.jspecify.annotations.NullMarked;
