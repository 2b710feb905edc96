package io.coordkit;

import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.SecretMasking;
import org.jspecify.annotations.Nullable;

/**
 * The superclass of all exceptions that Coordkit throws for failures. {@link #kind} tells a program what has happened
 * and how it can react. The class and the message tell a person which lock, ID tag or transaction failed, and why.
 *
 * <table>
 * <caption>The kinds of failures</caption>
 * <tr><th>Kind</th><th>What has happened</th><th>What to do</th><th>Examples</th></tr>
 * <tr><td>{@link Kind#NOT_CONFIGURED}</td>
 * <td>The settings and the store do not fit each other. Nothing has changed.</td>
 * <td>Correct the settings or the store. Until then, a retried call fails again.</td>
 * <td>{@link ConfigurationException}</td></tr>
 * <tr><td>{@link Kind#REFUSED}</td>
 * <td>The answer is "no", for example because a lock is busy. Nothing has changed.</td>
 * <td>Accept the answer, or try again later.</td>
 * <td>{@link io.coordkit.lock.LockTimeoutException}, {@link io.coordkit.txn.RefusedException}</td></tr>
 * <tr><td>{@link Kind#UNREACHABLE}</td>
 * <td>A store or server did not answer. The caller received no result.</td>
 * <td>Retry the call, which is safe.</td>
 * <td>{@link BackendUnreachableException}, {@link io.coordkit.lock.LockUnreachableException}</td></tr>
 * <tr><td>{@link Kind#OUTCOME_UNKNOWN}</td>
 * <td>The call may have taken effect, or may still take effect.</td>
 * <td>Find out the outcome before you retry the call.</td>
 * <td>{@link io.coordkit.txn.TxnException}</td></tr>
 * <tr><td>{@link Kind#LOST}</td>
 * <td>The caller had a lock or a worker ID. Another client may have it now.</td>
 * <td>Stop the work that relies on it.</td>
 * <td>{@link io.coordkit.lock.LockLostException}, {@link io.coordkit.id.WorkerLeaseLostException}</td></tr>
 * </table>
 *
 * <p>Two situations are reported in other ways. If a method can return an expected "no", it does not throw an
 * exception: a busy lock is an empty {@code Optional}, and an aborted transaction is an {@code Outcome}. If the calling
 * code is wrong, the method throws an {@link IllegalArgumentException} or an {@link IllegalStateException}. Examples
 * are a bad argument and the use of a closed object.
 *
 * <p>The message has only one line. Control characters in it are escaped. Passwords are hidden if a driver or another
 * library has put them into its message.
 */
public abstract class CoordException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Kind kind;

    /** What has happened, in a form that a program can react to. Later versions may add kinds. */
    public enum Kind {
        /**
         * A setting is missing or wrong, or the store does not fit the settings. Nothing has changed. A retried call
         * fails again until the settings or the store are corrected.
         */
        NOT_CONFIGURED,
        /** The answer is "no", for example because a lock is busy. Nothing has changed. A later call may succeed. */
        REFUSED,
        /** A store or server did not answer. The caller received no result, and can safely retry the call. */
        UNREACHABLE,
        /**
         * The call may have taken effect, or may still take effect. Find out the outcome before you retry the call.
         */
        OUTCOME_UNKNOWN,
        /**
         * The caller had a lock or a worker ID, and another client may have it now. Stop the work that relies on
         * it.
         */
        LOST
    }

    /**
     * Creates an exception of the kind {@link Kind#OUTCOME_UNKNOWN}. This default is always safe, because callers then
     * find out the outcome before they retry the call.
     */
    protected CoordException(String message, @Nullable Throwable cause) {
        this(Kind.OUTCOME_UNKNOWN, message, cause);
    }

    /** Creates an exception of the given kind. */
    protected CoordException(Kind kind, String message, @Nullable Throwable cause) {
        super(LogText.line(SecretMasking.hide(message)), cause == null ? null : SecretMasking.hide(cause));
        this.kind = kind;
    }

    /** Returns what has happened, so that a program can react to it. */
    public Kind kind() {
        return kind;
    }
}
