package io.coordkit.txn.internal;

import io.coordkit.CoordException.Kind;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.SecretMasking;
import io.coordkit.internal.logging.StackTraces;
import io.coordkit.internal.logging.Throttle;
import io.coordkit.txn.ParticipantBusyException;
import io.coordkit.txn.TxnException;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Reports the calls that have failed at a server, to its log and to their callers. An overload gets one line in 10 s,
 * and no stack trace. Thread-safe.
 */
public final class ServerFailures {
    /** The application can put any text there, for example by swapping two arguments of the constructor. */
    private static final Pattern SQL_STATE = Pattern.compile("[0-9A-Z]{5}");

    private final Logger log;
    private final String repetition;
    private final Throttle warnings = Throttle.forWarnings();
    private final AtomicLong suppressed = new AtomicLong();
    private final StackTraces traces = new StackTraces();

    /** @param repetition the sentence that says who repeats a call */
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
        List<Throwable> chain = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(FailureText.MAX_CAUSES)
                .toList();
        String cause = chain.stream()
                .flatMap(each -> sqlState(each).map(state -> name(each) + ", SQL state " + state).stream())
                .findFirst()
                .orElseGet(() -> name(chain.get(chain.size() - 1)));
        return "The " + who + " failed with " + cause + "; its service has logged the cause";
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
