package io.coordkit.ctl.doctor;

import io.coordkit.ctl.doctor.ConfiguredStore.Use;
import io.coordkit.zookeeper.internal.SessionTimeouts;
import io.coordkit.zookeeper.internal.ZooKeeperAddress;
import io.coordkit.zookeeper.internal.ZooKeeperChecks;
import io.coordkit.zookeeper.internal.ZooKeeperConnection;
import java.io.IOException;
import java.io.StringReader;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.FourLetterWordMain;
import org.apache.zookeeper.common.X509Exception;

/** Checks a ZooKeeper ensemble. */
final class ZooKeeperEnsembleChecks {
    private static final int DEFAULT_PORT = 2181;
    private static final int NO_SUCH_VERSION = -2;

    private ZooKeeperEnsembleChecks() {}

    static void run(ConfiguredStore store, Checklist list) throws InterruptedException, TimeoutException {
        boolean isForLocks = store.use() == Use.LOCKS;
        ZooKeeperAddress address =
                isForLocks ? ZooKeeperAddress.parse(store.uri()) : ZooKeeperAddress.parseLiterally(store.uri());
        ZooKeeperConnection connection = ZooKeeperConnection.open(
                address, store.ttl(), store.settings(), store.keyStart(), false, opened -> opened);
        try {
            CuratorFramework curator = connection.curator().usingNamespace(null); // Curator would create the chroot
            if (!curator.blockUntilConnected((int) list.timeout().toMillis(), TimeUnit.MILLISECONDS)) {
                throw new TimeoutException();
            }
            list.ok("ZooKeeper grants a session");
            String top = address.top(store.settings(), store.keyStart());
            list.check("rights", "The user may create nodes below " + top, () -> {
                ZooKeeperChecks.requireAccess(curator, top);
                create(curator.getZookeeperClient().getZooKeeper(), top, list);
            });
            if (isForLocks) {
                list.check(
                        "session timeout",
                        "The session timeout fits the ttl",
                        () -> SessionTimeouts.require(
                                Duration.ofMillis(curator.getZookeeperClient().getLastNegotiatedSessionTimeoutMs()),
                                store.ttl(),
                                list::warn));
            }
        } finally {
            connection.closeWithinLimit();
        }
        for (String server : address.servers().split(",", -1)) {
            list.check(
                    "server",
                    server + " belongs to an ensemble, and notices in time that it is cut off",
                    () -> server(server, store, list));
        }
    }

    /** The transaction fails as a whole at its second step, after ZooKeeper has checked the right to the first one. */
    private static void create(ZooKeeper session, String top, Checklist list)
            throws InterruptedException, KeeperException {
        String parent = top;
        while (!parent.isEmpty() && session.exists(parent, false) == null) {
            parent = parent.substring(0, parent.lastIndexOf('/'));
        }
        String node = parent + "/doctor-" + UUID.randomUUID();
        try {
            session.multi(List.of(
                    Op.create(node, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL),
                    Op.check(node, NO_SUCH_VERSION)));
        } catch (KeeperException.NoAuthException e) {
            list.problem(
                    "The user may not create nodes below " + (parent.isEmpty() ? "/" : parent),
                    "Correct the user and the password, or grant the rights cdrwa with setAcl in zkCli.sh");
        } catch (KeeperException.BadVersionException expected) {
            // The user has the right.
        }
    }

    private static void server(String server, ConfiguredStore store, Checklist list)
            throws IOException, X509Exception.SSLContextException {
        if (store.uri().regionMatches(true, 0, "zks", 0, 3)) {
            list.unchecked(
                    "With TLS, the version and the settings of " + server + " are not read",
                    "Before version 3.10, keep syncLimit times tickTime below a third of the ttl");
            return;
        }
        Properties state;
        try {
            state = ask(server, "srvr", list);
        } catch (IOException e) {
            list.unanswered(server + " does not answer: " + e.getMessage());
            return;
        }
        String version = state.getProperty("Zookeeper", "");
        if ("standalone".equals(state.getProperty("Mode"))) {
            list.warn("ZooKeeper stops if " + server + " is lost", "Run an ensemble of three or five servers");
        } else if (!version.startsWith("version: ")
                || (store.use() == Use.LOCKS && version.matches("version: 3\\.\\d\\..*"))) {
            syncLimit(server, ask(server, "conf", list), store.ttl(), list);
        }
    }

    private static void syncLimit(String server, Properties settings, Duration ttl, Checklist list) {
        String remedy = "Before version 3.10, keep syncLimit times tickTime below a third of the ttl";
        if (!settings.containsKey("syncLimit")) {
            list.unchecked(
                    server + " does not tell its settings", "Add srvr and conf to 4lw.commands.whitelist. " + remedy);
            return;
        }
        long millis =
                Long.parseLong(settings.getProperty("syncLimit")) * Long.parseLong(settings.getProperty("tickTime"));
        if (millis * 3 >= ttl.toMillis()) {
            list.warn(
                    server + " needs " + millis
                            + " ms to notice that it is cut off, so a process can learn too late that it has lost a lock",
                    remedy);
        }
    }

    /** Sends a command of four letters. Each line of the answer has a name and a value. */
    private static Properties ask(String server, String word, Checklist list)
            throws IOException, X509Exception.SSLContextException {
        int colon = server.lastIndexOf(':');
        boolean hasPort = colon > server.lastIndexOf(']');
        Properties answer = new Properties();
        answer.load(new StringReader(FourLetterWordMain.send4LetterWord(
                        hasPort ? server.substring(0, colon) : server,
                        hasPort ? Integer.parseInt(server.substring(colon + 1)) : DEFAULT_PORT,
                        word,
                        false,
                        (int) list.timeout().toMillis())
                .replace("\\", "/")));
        return answer;
    }
}
