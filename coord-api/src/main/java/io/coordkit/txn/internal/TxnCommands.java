package io.coordkit.txn.internal;

import java.util.regex.Pattern;

/**
 * The commands of {@code coordctl} that messages name. An operator can paste them into a POSIX shell, whatever
 * characters the gid has. Put a command at the end of its message, without a full stop.
 */
public final class TxnCommands {
    public static final String LIST_ATTENTION = "coordctl txn ls --state attention";
    public static final String IN_DOUBT = "coordctl in-doubt";

    private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_.:/-]+");

    private TxnCommands() {}

    public static String show(String gid) {
        return command("txn show", gid);
    }

    public static String retry(String gid) {
        return command("txn retry", gid);
    }

    public static String force(String gid, boolean commit) {
        return command("txn force", gid, commit ? "--commit" : "--abort", "--reason TEXT");
    }

    /** Returns the command that ends the prepared branches of a transaction. */
    public static String end(String gid, String... options) {
        return command("in-doubt end", gid, (String.join(" ", options) + " --reason TEXT").strip());
    }

    /** Returns a command for one branch at its participant. The verb is one such as {@code show} or {@code stop}. */
    public static String branch(boolean isExternal, String verb, String id, String... options) {
        return command((isExternal ? "outside " : "reservation ") + verb, id, options);
    }

    /** Returns a command for one saga. The verb is one such as {@code show} or {@code retry}. */
    public static String saga(String verb, String id, String... options) {
        return command("saga " + verb, id, options);
    }

    /** Returns a command for one message. The verb is one such as {@code show} or {@code retry}. */
    public static String message(String verb, String id, String... options) {
        return command("message " + verb, id, options);
    }

    private static String command(String name, String gid, String... given) {
        String options = given.length == 0 ? "" : " " + String.join(" ", given);
        String word = PLAIN.matcher(gid).matches() ? gid : "'" + gid.replace("'", "'\\''") + "'";
        return "coordctl " + name + (gid.startsWith("-") ? options + " -- " + word : " " + word + options);
    }
}
