package io.coordkit.console.internal.section;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One kind of thing that operators look at, such as locks or transactions. The console and {@code coordctl} present all
 * sections in the same way. Reading decides nothing and creates nothing. Implementations are thread-safe.
 *
 * <p>All methods throw {@link IllegalArgumentException} for malformed input, and a {@link io.coordkit.CoordException} if
 * the store fails. Texts are returned as they are stored, so whoever presents them must escape them.
 */
public interface Section {
    /** The name in URLs and in JSON, such as {@code locks}. */
    String name();

    /** The heading, such as {@code Locks}. It is part of the output of {@code coordctl}. */
    String title();

    /** The names of the cells of each row, in order. The first one shows the row's key. */
    List<String> columns();

    /** The filters that {@link #list} understands. */
    List<Filter> filters();

    /** Everything that operators can do here. Each row names those that apply to it. */
    List<Action> actions();

    /** Returns one page. Its cost does not grow with the number of rows before it. */
    SectionPage list(SectionQuery query) throws InterruptedException;

    /** Counts all that needs an operator. A section that has no such items still fails if its store is down. */
    default AttentionSummary attention() throws InterruptedException {
        list(new SectionQuery(Map.of(), "", 1));
        return AttentionSummary.NONE;
    }

    /**
     * Returns the gids of up to {@value SectionQuery#MAX_ROWS} items that need attention, so that a transaction counts
     * once in all sections. Empty if the items belong to no transactions.
     */
    default List<String> gidsNeedingAttention() {
        return List.of();
    }

    /** Whether some work is unusually slow, although it needs no operator yet. */
    default boolean isDelayed() {
        return false;
    }

    /** Returns everything about one row; empty if there is no such row. */
    Optional<ItemDetail> show(String key) throws InterruptedException;

    /** Says why {@link #show} may have found nothing, and where to look instead. Has no last full stop. */
    default String whyMissing(String key) {
        return "It may have ended";
    }

    /** Carries out an action on one row. */
    ActionResult act(ActionRequest order) throws InterruptedException;

    /**
     * A condition on rows.
     *
     * @param choices the possible values; empty if the value is free text
     * @param isDuration whether the value is a duration, so that the console offers some ages
     */
    record Filter(String name, String label, List<String> choices, boolean isDuration) {
        public Filter(String name, String label, List<String> choices) {
            this(name, label, choices, false);
        }
    }

    /**
     * Something that an operator can do with a row.
     *
     * @param effect what it does, and what it leaves behind
     * @param isSafe whether it cannot harm data. Only such actions are offered for many rows at once
     * @param takesResult whether the operator may add an {@link ActionRequest#result}
     */
    record Action(String name, String label, String effect, boolean isSafe, boolean takesResult) {
        public Action(String name, String label, String effect, boolean isSafe) {
            this(name, label, effect, isSafe, false);
        }
    }
}
