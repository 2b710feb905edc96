package io.coordkit.zookeeper.internal;

import io.coordkit.config.internal.Credentials;
import io.coordkit.time.Scheduler;
import io.coordkit.time.SystemScheduler;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the sessions of one client in with ZooKeeper's scheme {@code digest}, and follows a password file.
 *
 * <p>ZooKeeper has no accounts. Each pair of user and password is an identity, and each node lists the identities that
 * may access it. So a new password has no rights at first, and no login fails that would tell a client to read its file
 * again. This class therefore polls the file. It adds a new password to the session, which keeps the earlier ones. New
 * nodes then admit them all, so processes may change at different times. {@link AccessRights} admits the new password
 * to the existing nodes, so that a process that starts later needs only that one.
 *
 * <p>Thread-safe.
 */
final class DigestLogin implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(DigestLogin.class);
    private static final Duration BETWEEN_READS = Duration.ofSeconds(2);

    private final Credentials account;
    private final String top;
    private final Scheduler timer = new SystemScheduler("coordkit-zookeeper-password");

    /** Each {@code user:password} that this client has used, the newest last. Guarded by this. */
    private final List<String> logins = new ArrayList<>();

    private @Nullable ZooKeeper session;

    // Only the timer's thread uses these two.
    private String lastRead = "";
    private boolean rightsMissing;

    /** @param top the whole path of the node below which Coordkit stores its nodes */
    DigestLogin(Credentials account, String top) {
        this.account = account;
        this.top = top;
    }

    /** Logs a new session in. For the first session, also starts to follow the password file. */
    synchronized void logIn(ZooKeeper next) {
        if (logins.isEmpty() && account.user().isPresent()) {
            logins.add(read());
            if (account.rotates()) {
                timer.schedule(BETWEEN_READS, this::followFile);
            }
        }
        session = next;
        logins.forEach(login -> send(next, login));
    }

    private String read() {
        return account.user().orElseThrow() + ":" + account.password().orElseThrow();
    }

    private static void send(ZooKeeper to, String login) {
        to.addAuthInfo("digest", login.getBytes(StandardCharsets.UTF_8)); // does not block
    }

    private void followFile() {
        timer.schedule(BETWEEN_READS, this::followFile);
        String login = read();
        // Only after two equal reads, so that the content of a half-written file never gets any rights.
        if (login.equals(lastRead) && adopt(login)) {
            rightsMissing = true;
        }
        lastRead = login;
        if (rightsMissing) {
            admitNewest();
        }
    }

    /** Makes a login the newest one. Returns false if it already is. */
    private synchronized boolean adopt(String login) {
        if (session == null || logins.indexOf(login) == logins.size() - 1) {
            return false;
        }
        logins.remove(login);
        logins.add(login);
        send(session, login);
        return true;
    }

    private void admitNewest() {
        AccessRights rights;
        synchronized (this) {
            if (session == null) {
                return;
            }
            rights = new AccessRights(session, logins.subList(0, logins.size() - 1), logins.get(logins.size() - 1));
        }
        try {
            int changed = rights.passOn(top);
            rightsMissing = false;
            log.info(
                    "ZooKeeper: the new password is in use for {}. This process admitted it to {} nodes", top, changed);
        } catch (KeeperException e) {
            log.warn(
                    "ZooKeeper: the new password has no rights yet on some nodes below {} ({}). Trying again",
                    top,
                    e.getMessage());
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        timer.close();
    }
}
