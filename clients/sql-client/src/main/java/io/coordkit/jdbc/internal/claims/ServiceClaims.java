package io.coordkit.jdbc.internal.claims;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.Setting;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableState;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.SqlRetryPolicy;
import io.coordkit.jdbc.internal.claims.ClaimTable.Claim;
import io.coordkit.txn.internal.NamedLogs;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps two services from running the same destination or saga on the same tables, where each would take the other's
 * work. A process claims these names for its service. The claim outlasts the process, because its messages and sagas do
 * too. Only a service that shares takes a claim over. A process without a service's name runs no statement here.
 * Thread-safe.
 */
public final class ServiceClaims {
    private static final Logger log = LoggerFactory.getLogger(ServiceClaims.class);
    private static final SqlRetryPolicy AFTER_RACE = SqlRetryPolicy.afterFailures(
                    Duration.ofSeconds(2), kind -> kind.isContention() || kind == SqlFailureKind.DUPLICATE_KEY)
            .atLeast(5);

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
     */
    public record Part(String kind, String setting, TableState claims) {}

    private final Part part;
    private final ClaimTable table;
    private final SqlExecutor database;
    private final Optional<Others> others;
    private final Set<String> held = ConcurrentHashMap.newKeySet();

    public ServiceClaims(Part part, Service service, SqlExecutor database) {
        this.part = part;
        this.database = database;
        this.others = service.others();
        table = new ClaimTable(part.claims().table(), service.name().orElse(NamedLogs.UNNAMED));
    }

    /**
     * Claims all of these names or none.
     *
     * @throws ConfigurationException if another service has one of them, and this service refuses to share
     */
    public void claim(Collection<String> names) {
        Set<String> added = new TreeSet<>(names);
        added.removeAll(held);
        if (added.isEmpty() || table.service().equals(NamedLogs.UNNAMED) || lacksTable(added)) {
            return;
        }
        if (others.equals(Optional.of(Others.SHARE))) {
            database.call(AFTER_RACE, sql -> table.takeOver(sql, added));
        } else {
            Optional<Claim> rival = database.call(AFTER_RACE, sql -> table.claim(sql, added));
            if (rival.isPresent()) {
                throw new ConfigurationException(collision(rival.get()));
            }
        }
        held.addAll(added);
    }

    private boolean lacksTable(Set<String> names) {
        if (others.equals(Optional.of(Others.REFUSE))) {
            part.claims().require("The setting " + part.setting() + " = refuse");
        } else if (others.isEmpty()) {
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

    private String collision(Claim rival) {
        return "The services '" + table.service() + "' and '" + rival.service() + "' both have the " + part.kind()
                + " '" + rival.name() + "' in schema " + table.table().schema()
                + ", so each can take the other's work. Give one of them another " + part.kind()
                + " name, or a coordkit.schema of its own. If they share the work on purpose, set " + part.setting()
                + " = share in both. If this service replaces the other, start it once with that setting";
    }

    /**
     * Notes the receiver that a framework has chosen for this service's inbox.
     *
     * @param hasIds tells whether the inbox of a receiver has any IDs
     * @return an earlier receiver with IDs, if this one is new and has none. Nothing is noted then
     */
    public Optional<String> claimReceiver(String receiver, ReceiverCheck hasIds) {
        if (!part.claims().isUsable()) {
            return Optional.empty();
        }
        return database.call(AFTER_RACE, sql -> {
            List<String> known = table.receivers(sql);
            if (known.contains(receiver)) {
                return Optional.empty();
            }
            for (String earlier : known) {
                if (hasIds.test(sql, earlier) && !hasIds.test(sql, receiver)) {
                    return Optional.of(earlier);
                }
            }
            table.addReceiver(sql, receiver);
            return Optional.empty();
        });
    }

    /** A query about the inbox of a receiver. */
    @FunctionalInterface
    public interface ReceiverCheck {
        boolean test(Statements sql, String receiver) throws SQLException;
    }
}
