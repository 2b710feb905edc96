package io.coordkit.lock.sql;

import io.coordkit.internal.sql.Statements;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The channel and the payload with which {@link PostgreSqlRows} tells waiters of released locks. Stateless. */
final class PostgreSqlNotifications {
    static final String CHANNEL = "coordkit_lock";

    private PostgreSqlNotifications() {}

    /**
     * The release of a lock for which requests wait. It names them by their {@link SqlRequest#ticket() tickets}.
     *
     * @param notified the request that can take the lock now
     * @param next some requests that come after it in the queue. They can take the lock if the first one does not
     */
    record Release(long notified, List<Long> next) {}

    /** @param tickets separated by spaces; the first one is notified */
    static boolean send(Statements sql, String tickets) throws SQLException {
        return sql.one(row -> true, "SELECT " + sending("?"), tickets);
    }

    /** Returns an SQL expression that sends the value of another one when its transaction commits. */
    static String sending(String tickets) {
        return "pg_notify('" + CHANNEL + "', " + tickets + ")";
    }

    /** Empty if other software has sent this text. */
    static Optional<Release> release(String payload) {
        try {
            List<Long> tickets =
                    Stream.of(payload.split(" ", -1)).map(Long::valueOf).toList();
            return Optional.of(new Release(tickets.get(0), tickets.subList(1, tickets.size())));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }
}
