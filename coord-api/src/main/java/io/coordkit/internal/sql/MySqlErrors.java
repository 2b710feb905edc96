package io.coordkit.internal.sql;

import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.Optional;
import java.util.regex.Pattern;

/** The errors of MySQL, MariaDB and their drivers, for the methods of {@link Dialect} with the same names. Stateless. */
final class MySqlErrors {
    private static final int LOCK_WAIT_TIMEOUT = 1205;
    private static final int LOCK_NOWAIT = 3572;
    private static final int CANNOT_LOCK_FILE = 1015;
    private static final int LOCK_TABLE_FULL = 1206;
    private static final int DEADLOCK = 1213;
    private static final int RECORD_CHANGED = 1020;
    private static final int ROLLED_BACK_BY_GROUP = 3101;
    private static final int READ_ONLY_SCHEMA = 3989;
    private static final int ERROR_DURING_COMMIT = 1180;
    /** The storage engine's own code for a deadlock, which the server passes on only in the message. */
    private static final Pattern DEADLOCK_OF_ENGINE = Pattern.compile("\\b149 - ");

    private static final String CONFLICT_STATE = "40001";

    private MySqlErrors() {}

    static Optional<SqlFailureKind> classify(SQLException failure) {
        return switch (code(failure)) {
            case DEADLOCK, RECORD_CHANGED -> Optional.of(SqlFailureKind.CONFLICT);
            case LOCK_WAIT_TIMEOUT, LOCK_NOWAIT -> Optional.of(SqlFailureKind.LOCK_TIMEOUT);
            case 1062 -> Optional.of(SqlFailureKind.DUPLICATE_KEY);
            case 1290, 1792, 1836, READ_ONLY_SCHEMA -> Optional.of(SqlFailureKind.READ_ONLY);
            case CANNOT_LOCK_FILE -> // 165 is the engine's code for innodb_read_only
                Optional.of(SqlFailureKind.READ_ONLY)
                        .filter(kind -> String.valueOf(failure.getMessage()).contains(" 165 - "));
            case 1118, 1153, 1406 -> Optional.of(SqlFailureKind.TOO_LARGE); // the row, the packet, or one value
            case 1412 -> Optional.of(SqlFailureKind.NEWER_TABLE);
            case 1366 -> Optional.of(SqlFailureKind.UNSTORABLE_TEXT);
            case 1044, 1142, 1143, 1227 -> Optional.of(SqlFailureKind.NO_RIGHT);
            // The client's host is not allowed, the password is missing or expired, or the account is locked. MySQL
            // reports a missing authentication plugin also for some unknown accounts.
            case 1130, 1524, 1698, 1820, 1862, 3118, 4151 -> Optional.of(SqlFailureKind.BAD_LOGIN);
            case 1049 -> Optional.of(SqlFailureKind.NO_DATABASE);
            case 1203, 1226 ->
                Optional.of(SqlFailureKind.OTHER); // too many connections, with the state of a bad statement
            default -> ofDriver(String.valueOf(failure.getSQLState()), String.valueOf(failure.getMessage()));
        };
    }

    /** Galera reports a conflict with another node as a deadlock. A MySQL group has two further errors for it. */
    private static int code(SQLException failure) {
        int code = failure.getErrorCode();
        boolean isConflictInGroup = code == ROLLED_BACK_BY_GROUP
                || (code == ERROR_DURING_COMMIT
                        && DEADLOCK_OF_ENGINE
                                .matcher(String.valueOf(failure.getMessage()))
                                .find());
        return isConflictInGroup ? DEADLOCK : code;
    }

    /** The drivers' own failures have no codes. */
    private static Optional<SqlFailureKind> ofDriver(String state, String message) {
        if (message.contains(MySqlDialect.PACKET)) {
            return Optional.of(SqlFailureKind.TOO_LARGE);
        }
        return switch (state) {
            case "25S03" -> Optional.of(SqlFailureKind.LOST_CONNECTION); // MariaDB's driver has replaced the connection
            case "01S00" -> Optional.of(SqlFailureKind.BAD_URL);
            case "S1009" -> message.contains("read-only") ? Optional.of(SqlFailureKind.READ_ONLY) : Optional.empty();
            default -> Optional.empty();
        };
    }

    static SQLException asStandardConflict(String call, SQLException failure) {
        if (failure.getErrorCode() != RECORD_CHANGED || CONFLICT_STATE.equals(failure.getSQLState())) {
            return failure;
        }
        if (failure.getCause() instanceof SQLException ofDriver && ofDriver.getErrorCode() == RECORD_CHANGED) {
            return asStandardConflict(call, ofDriver);
        }
        return new SQLTransactionRollbackException(
                call + " has failed, because another transaction has changed a row since this one began. Roll back"
                        + " and repeat. To avoid this, use READ COMMITTED, or switch innodb_snapshot_isolation off."
                        + " Cause: " + SqlFailureKind.reason(failure),
                CONFLICT_STATE,
                RECORD_CHANGED,
                failure);
    }

    static boolean hasRolledBack(SQLException failure, Statements sql) {
        return switch (code(failure)) {
            case DEADLOCK, LOCK_TABLE_FULL, RECORD_CHANGED -> true;
            case LOCK_WAIT_TIMEOUT -> rollsBackOnTimeout(sql);
            default -> false;
        };
    }

    private static boolean rollsBackOnTimeout(Statements sql) {
        try {
            return sql.one(row -> row.getBoolean(1), "SELECT @@innodb_rollback_on_timeout");
        } catch (SQLException e) {
            return true; // the connection is broken
        }
    }

    static boolean isOfReadOnlySchema(SQLException failure) {
        return failure.getErrorCode() == READ_ONLY_SCHEMA;
    }

    static boolean isDeadlock(SQLException failure) {
        return code(failure) == DEADLOCK;
    }
}
