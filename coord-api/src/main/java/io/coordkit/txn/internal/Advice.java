package io.coordkit.txn.internal;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One thing that an operator can do about an item. The console shows it with a button or a link, and {@code coordctl}
 * with its command. Immutable.
 *
 * @param heading the name of the advice in the output of {@code coordctl}; may be empty
 * @param label the name of a {@link SettleChoice}, which people read in place of the heading; empty for other advice
 * @param text one or more sentences, without the last full stop. It names no command
 * @param action the console's action that follows the advice; empty if there is none
 * @param command does the same in a shell; empty if there is none
 * @param commandHint what only the user of the command must know; may be empty
 * @param next the item on whose page the work continues; null if there is none
 */
public record Advice(
        Role role,
        String heading,
        String label,
        String text,
        String action,
        String command,
        String commandHint,
        @Nullable Item next) {
    /** The heading of the first advice of an item. */
    public static final String WHAT_TO_DO = "what to do";

    public static final String RETRY = "retry";
    public static final String STOP = "stop";
    public static final String TOOK_EFFECT = "took-effect";
    public static final String NO_EFFECT = "no-effect";

    /** The stage of an advice. Manual work has three steps: {@link #STOP}, {@link #CHECK} and {@link #REPORT}. */
    public enum Role {
        /** An item has at most one. Without it, the manual work is recommended. */
        RECOMMENDED,
        /** While an item has this advice, Coordkit may still make its call. So it has none for the later steps. */
        STOP,
        CHECK,
        REPORT,
        /** What follows the manual work. */
        AFTERWARDS,
        /** A branch of a transaction that may still confirm or cancel itself. */
        OPEN_BRANCH,
        OTHER
    }

    /** An item, with the name of its section in the console. */
    public record Item(String section, String key) {
        public static Item transaction(String gid) {
            return new Item("transactions", gid);
        }
    }

    /** An item that knows its own advice. */
    public interface Source {
        List<Advice> advices();
    }

    public static Advice of(Role role, String heading, String text) {
        return new Advice(role, heading, "", text, "", "", "", null);
    }

    public Advice by(String newAction, String newCommand) {
        return new Advice(role, heading, label, text, newAction, newCommand, commandHint, next);
    }

    public Advice by(String newCommand) {
        return by("", newCommand);
    }

    public Advice hint(String hint) {
        return new Advice(role, heading, label, text, action, command, hint, next);
    }

    public Advice at(Item item) {
        return new Advice(role, heading, label, text, action, command, commandHint, item);
    }

    /** Returns the {@link #line} after its label, for a place that does not show the label otherwise. */
    public String labelledLine() {
        return label.isEmpty() ? line() : label + ": " + line();
    }

    /** Returns one line that ends with the command. */
    public String line() {
        return text + (commandHint.isEmpty() ? "" : ". " + commandHint) + (command.isEmpty() ? "" : ": " + command);
    }
}
