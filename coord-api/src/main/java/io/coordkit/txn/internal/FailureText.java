package io.coordkit.txn.internal;

import io.coordkit.CoordException;
import io.coordkit.internal.logging.Causes;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.SecretMasking;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.txn.ParticipantBusyException;
import java.sql.BatchUpdateException;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.transaction.xa.XAException;

/**
 * Tells an operator why a step or a delivery has failed, in one line that begins with the cause. Examples are {@code
 * ERROR: relation "stock" does not exist} and {@code bad address (IOException), which caused: send failed
 * (MailException)}.
 *
 * <p>The line has no passwords. It leaves out the statement, its arguments and the row, which libraries and databases
 * add to their messages. But a message can still quote a value, so the line is not for remote callers.
 */
public final class FailureText {

    /** Enough for our own advice, which follows the database's words in some of these exceptions. */
    private static final int MAX_SQL_TEXT_LENGTH = 500;

    private static final Pattern CLASS_AND_MESSAGE = Pattern.compile("(?s)(?:[\\w$]+\\.)*([A-Z][\\w$]*): (.+)");
    private static final String BEFORE_STATEMENT_OF_H2 = "; SQL statement:";
    private static final String DUPLICATE_OF_MYSQL = "Duplicate entry '.*' for key";

    private FailureText() {}

    /** Returns the line. Use {@link LogText#brief(String)} to limit its length. */
    public static String of(Throwable failure) {
        List<Throwable> chain = Causes.chain(LogText.printable(failure))
                .filter(each -> !isWrapper(each))
                .toList();
        Throwable outer = chain.isEmpty() ? failure : chain.get(0);
        Throwable root = chain.stream()
                .filter(each -> !message(each).isEmpty())
                .reduce((above, below) -> saysMore(above, below) ? above : below)
                .orElse(outer);
        // An exception that quotes the root often adds what to do, or an address.
        Throwable cause = chain.stream()
                .filter(each -> message(each).contains(message(root)) && !mayAddStatement(each, root))
                .findFirst()
                .orElse(root);
        boolean addsNothing = SecretMasking.hide(outer.toString()).contains(message(root));
        String line = addsNothing ? describe(cause) : describe(cause) + ", which caused: " + describe(outer);
        return line.replaceFirst(DUPLICATE_OF_MYSQL, "Duplicate entry for key");
    }

    /** A timeout explains why the database has cancelled a statement, and a driver explains a failure of its socket. */
    private static boolean saysMore(Throwable above, Throwable below) {
        return above instanceof SQLTimeoutException
                || (above instanceof SQLException && !(below instanceof SQLException));
    }

    private static boolean isWrapper(Throwable failure) {
        Throwable cause = failure.getCause();
        return cause != null
                && (failure instanceof CallFailedException
                        || cause.toString().equals(failure.getMessage())
                        || ((failure instanceof ParticipantBusyException || failure instanceof XAException)
                                && SqlFailureKind.cause(cause).isPresent()));
    }

    /** Jdbi, Spring, Hibernate and the batches of drivers do that. */
    private static boolean mayAddStatement(Throwable wrapper, Throwable root) {
        return root instanceof SQLException && (wrapper instanceof BatchUpdateException || !isSelfExplanatory(wrapper));
    }

    private static boolean isSelfExplanatory(Throwable failure) {
        return failure instanceof CoordException || failure instanceof SQLException;
    }

    private static String describe(Throwable failure) {
        if (isSelfExplanatory(failure) && !message(failure).isEmpty()) {
            String line = message(failure);
            return failure instanceof CoordException
                    ? line
                    : LogText.escape(line.substring(0, Math.min(line.length(), MAX_SQL_TEXT_LENGTH)));
        }
        // Only toString has the original class of an exception whose passwords were hidden.
        String text = SecretMasking.hide(failure.toString());
        Matcher parts = CLASS_AND_MESSAGE.matcher(text);
        return parts.matches() ? LogText.brief(parts.group(2)) + " (" + parts.group(1) + ")" : LogText.brief(text);
    }

    /** Returns the first line of the message; empty if there is none. */
    private static String message(Throwable failure) {
        String message = Objects.requireNonNullElse(failure.getMessage(), "");
        return SecretMasking.hide(message)
                .strip()
                .lines()
                .findFirst()
                .orElse("")
                .replace(BEFORE_STATEMENT_OF_H2, "");
    }
}
