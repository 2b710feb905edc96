package io.coordkit.txn.internal;

import io.coordkit.CoordException.Kind;
import io.coordkit.internal.logging.Causes;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.SecretMasking;
import io.coordkit.internal.logging.StackTraces;
import io.coordkit.internal.logging.Throttle;
import io.coordkit.txn.ParticipantBusyException;
import io.coordkit.txn.TxnException;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.slf4j.Logger;

/**
 * Reports the calls that have failed at a server, to its log and to their callers. An overload gets one line in 10 s,
 * and no stack trace. Thread-safe.
 */
public final class ServerFailures {
    /** The application can put any text there, for example by swapping two arguments of the constructor. */
    private static final Pattern SQL_STATE = Pattern.compile("[0-9A-Z]{5}");

    private static final String LOGGED = "; its service has logged the cause";

    /** Finds the text of {@link #forCaller} in a message. Servers of release 8 send it too, so it must not change. */
    private static final Pattern REPORTED =
            Pattern.compile(" failed with ([\\w$]{1,100}(?:, SQL state " + SQL_STATE + ")?)" + LOGGED);

    private final Logger log;
    private final String repetition;
    private final Throttle warnings = Throttle.forWarnings();
    private final AtomicLong suppressed = new AtomicLong();
    private final StackTraces traces = new StackTraces();

    /** @param repetition the sentence that says who retries a call */
    public ServerFailures(Logger log, String repetition) {
        this.log = log;
        this.repetition = repetition;
    }

    public static boolean isBusy(Throwable cause) {
        return cause instanceof ParticipantBusyException || cause instanceof RejectedExecutionException;
    }

    /**
     * Returns what the remote caller learns about a failure: the class and SQL state of the database's exception, or
     * else the class of the root cause. Messages can quote business data, so they stay in this service's log.
     *
     * @param who what has failed, such as {@code participant}
     */
    public static String forCaller(String who, Throwable failure) {
        String cause = ofDatabase(failure).orElseGet(() -> rootName(failure));
        String child = Causes.first(ChildFailedException.class, failure)
                .map(waiting -> ". It waits for its child '" + waiting.child() + "'")
                .orElse("");
        return "The " + who + " failed with " + cause + LOGGED + child;
    }

    /**
     * Names the cause of a failed call without any message, as in {@code PSQLException, SQL state 42P01}. For a remote
     * call, this is the cause that the server has named by {@link #forCaller}.
     */
    public static String causeOfCall(Throwable failure) {
        return ofDatabase(failure).or(() -> reported(failure)).orElseGet(() -> rootName(failure));
    }

    /** Returns the class and SQL state of the first exception in the chain of causes that has an SQL state. */
    public static Optional<String> ofDatabase(Throwable failure) {
        return Causes.chain(failure)
                .flatMap(each -> sqlState(each).map(state -> name(each) + ", SQL state " + state).stream())
                .findFirst();
    }

    private static Optional<String> reported(Throwable failure) {
        return Causes.chain(failure)
                .flatMap(each ->
                        REPORTED.matcher(String.valueOf(each.getMessage())).results())
                .map(match -> match.group(1))
                .findFirst();
    }

    private static String rootName(Throwable failure) {
        return name(Causes.root(failure));
    }

    /** As {@link #forCaller}, but a log that rejects the query says why. That reason tells which setting is wrong. */
    public static String forOutcomeQuery(Throwable failure) {
        return failure instanceof TxnException own && own.kind() == Kind.NOT_CONFIGURED && own.getCause() == null
                ? SecretMasking.hide(LogText.brief(own))
                : forCaller("transaction log", failure);
    }

    private static Optional<String> sqlState(Throwable failure) {
        return failure instanceof SQLException sql
                ? Optional.ofNullable(sql.getSQLState()).filter(SQL_STATE.asMatchPredicate())
                : Optional.empty();
    }

    private static String name(Throwable failure) {
        String name = SecretMasking.originalClass(failure).getName();
        return name.substring(name.lastIndexOf('.') + 1);
    }

    public void report(Object call, Throwable cause) {
        if (cause instanceof ClosingException) {
            log.debug("{} was turned away, because this instance is shutting down. {}", call, repetition);
        } else if (!isBusy(cause)) {
            log.warn("{} failed: {}. {}", call, FailureText.of(cause), repetition, traces.ifDue(cause));
        } else if (warnings.tryPass()) {
            log.warn(
                    "{} was turned away as busy, and {} more calls since the last warning: {}. {}",
                    call,
                    suppressed.getAndSet(0),
                    FailureText.of(cause),
                    repetition);
        } else {
            suppressed.incrementAndGet();
        }
    }
}
