package io.coordkit.jdbc.internal.claims;

import io.coordkit.ConfigurationException;
import io.coordkit.CoordException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.Setting;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.concurrent.Backoff;
import io.coordkit.internal.concurrent.BoundedClose;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.sql.TableState;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.SqlRetryPolicy;
import io.coordkit.jdbc.internal.background.BackgroundLoop;
import io.coordkit.jdbc.internal.claims.ClaimTable.Claim;
import io.coordkit.txn.internal.NamedLogs;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps two services from running the same destination or saga on the same tables, where each would take the other's
 * work. A process claims these names for its service, and renews all claims with one statement. A process without a
 * service's name runs no statement here. Thread-safe.
 */
public final class ServiceClaims {
    private static final Logger log = LoggerFactory.getLogger(ServiceClaims.class);
    private static final SqlRetryPolicy AFTER_CONTENTION = SqlRetryPolicy.afterContention(Duration.ofSeconds(2));
    private static final Backoff AFTER_TIE = Backoff.between(Duration.ofMillis(10), Duration.ofMillis(150));
    private static final int ATTEMPTS = 6;
    private static final int RENEWALS_PER_LEASE = 3;
    private static final Duration CLOSE_WAIT = Duration.ofSeconds(2);

    /** The values of the setting {@code other-services}. */
    public enum Others {
        SHARE,
        REFUSE
    }

    /** The name of the service, and its setting {@code other-services}. */
    public record Service(Optional<String> name, Optional<Others> others) {
        public static final Service UNNAMED = new Service(Optional.empty(), Optional.empty());

        public static Service of(Settings part, PartContext context, Setting<String> others) {
            return new Service(context.serviceName(), part.choice(others.name(), Others.class));
        }
    }

    /**
     * The tables of the outbox or of the sagas.
     *
     * @param kind what is claimed, such as "destination"
     * @param setting the full key of {@code other-services}
     * @param isNew false if a release without claims has created the tables, so services may share them on purpose
     */
    public record Part(String kind, String setting, TableState claims, boolean isNew) {}

    private final Part part;
    private final ClaimTable table;
    private final SqlExecutor database;
    private final Threads threads;
    private final boolean shares;
    private final boolean refuses;
    private final BackgroundLoop renewals;
    private final Set<String> held = new ConcurrentSkipListSet<>();
    private final ReentrantLock lock = new ReentrantLock();

    public ServiceClaims(Part part, Service service, SqlExecutor database, Threads threads, Duration lease) {
        this.part = part;
        this.database = database;
        this.threads = threads;
        table = new ClaimTable(
                part.claims().table(),
                service.name().orElse(NamedLogs.UNNAMED),
                UUID.randomUUID().toString(),
                lease);
        shares = service.others().equals(Optional.of(Others.SHARE));
        refuses = service.others()
                .map(Others.REFUSE::equals)
                .orElse(part.isNew() && part.claims().isUsable());
        Duration interval = lease.dividedBy(RENEWALS_PER_LEASE);
        renewals = new BackgroundLoop(
                threads,
                "coordkit-" + part.kind() + "-claims",
                "The claims in table " + table.table().shown() + " could not be renewed",
                interval,
                () -> locked(this::renew));
        renewals.pause(interval);
    }

    /**
     * Claims all of these names or none, until {@link #close}.
     *
     * @throws ConfigurationException if another service has one of them, and this service refuses to share
     */
    public void claim(Collection<String> names) {
        locked(() -> {
            Set<String> added = new TreeSet<>(names);
            added.removeAll(held);
            if (added.isEmpty()
                    || table.service().equals(NamedLogs.UNNAMED)
                    || renewals.isStopped()
                    || lacksTable(added)) {
                return;
            }
            if (refuses) {
                claimAlone(added);
            } else {
                claimBesideOthers(added);
            }
            held.addAll(added);
            renewals.start();
        });
    }

    private boolean lacksTable(Set<String> names) {
        if (refuses) {
            part.claims().require("The setting " + part.setting() + " = refuse");
        } else if (!shares) {
            part.claims()
                    .lack()
                    .ifPresent(lack -> log.warn(
                            "Service '{}' cannot check whether another service runs the {} {}. {}",
                            table.service(),
                            part.kind(),
                            names,
                            lack));
        }
        return !part.claims().isUsable();
    }

    /** Two services that start together may see each other. Both then withdraw, and try again after a random pause. */
    private void claimAlone(Set<String> names) {
        for (int attempt = 1; ; attempt++) {
            Optional<Claim> rival = call(sql -> table.rival(sql, names));
            if (rival.isEmpty()) {
                rival = call(sql -> table.add(sql, names));
                if (rival.isEmpty()) {
                    return;
                }
                call(sql -> table.remove(sql, names));
            }
            if (attempt == ATTEMPTS) {
                throw new ConfigurationException(collision(rival.get()));
            }
            AFTER_TIE.pause(attempt);
        }
    }

    private void claimBesideOthers(Set<String> names) {
        try {
            addAndWarn(names);
        } catch (CoordException e) {
            log.info("The {} {} will be claimed at the next renewal: {}", part.kind(), names, LogText.brief(e));
        }
    }

    private void addAndWarn(Set<String> names) {
        call(sql -> table.add(sql, names))
                .filter(rival -> !shares)
                .map(this::collision)
                .ifPresent(log::warn);
    }

    private String collision(Claim rival) {
        return "The services '" + table.service() + "' and '" + rival.service() + "' both have the " + part.kind()
                + " '"
                + rival.name() + "' in schema " + table.table().schema() + ", so each can take the other's work. Give"
                + " one of them another " + part.kind()
                + " name, or a coordkit.schema of its own. If they share the work"
                + " on purpose, or one replaces the other, set " + part.setting() + " = share in both. The claim of a"
                + " dead process ends with its lease";
    }

    /** A running process is not stopped if another service has started while its claims were expired. */
    private void renew() {
        if (!renewals.isStopped() && !database.callIdempotent(AFTER_CONTENTION, sql -> table.renew(sql, held))) {
            addAndWarn(held);
        }
    }

    /** Gives the claims back. If the database does not answer, they expire. */
    public void close() {
        renewals.stop();
        if (!held.isEmpty()) {
            BoundedClose.run(threads, part.kind() + "-claims", CLOSE_WAIT, () -> locked(this::giveBack));
        }
    }

    private void giveBack() {
        try {
            call(sql -> table.remove(sql, held));
        } catch (CoordException e) {
            log.info(
                    "The {} {} stays claimed for up to {}: {}",
                    part.kind(),
                    held,
                    LogText.duration(table.lease()),
                    LogText.brief(e));
        }
    }

    private <T> T call(SqlExecutor.Work<T> work) {
        return database.call(AFTER_CONTENTION, work);
    }

    private void locked(Runnable action) {
        lock.lock();
        try {
            action.run();
        } finally {
            lock.unlock();
        }
    }
}
