package io.coordkit.txn.tcc.internal.table;

import io.coordkit.internal.logging.LogText;
import io.coordkit.txn.tcc.internal.table.TccGuardRow.State;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a branch's row keeps about retried calls, children and operators. A usual branch has no notes. They are stored
 * as lines with a name, a space and a value. Not thread-safe: each read of the row gives a new object, which is changed
 * and stored while the row is locked.
 */
public final class BranchNotes {
    /** With default settings, that many retries take one or two minutes. */
    public static final int FAILURES_FOR_ATTENTION = 20;

    private static final String CHILDREN = "children";

    /** The SQL condition for {@link #hasChildren}, whose line comes first. */
    public static final String HAS_CHILDREN = "(COALESCE(POSITION('" + CHILDREN + "' IN notes), 0) = 1)";

    private static final int MAX_HISTORY = 20;
    private static final int MAX_LINE = 600;

    /** The refusal of a settled result describes the whole format. */
    private static final int MAX_ERROR = 3_000;

    /** Why a branch refuses all calls. The names are stored. */
    public enum Stop {
        /** A forgotten key, or a procedure's commit. Rows without notes have this cause. */
        DOUBT,
        OPERATOR,
        DEATHS,
        LATE_SUCCESS,
        UNUSABLE_RESULT
    }

    /** The processes in which a retry has begun and has not returned. */
    public final Set<String> runners = new LinkedHashSet<>();

    final List<String> history = new ArrayList<>();

    /** Has a meaning only while the branch is stopped. */
    public Stop stop = Stop.DOUBT;

    /** The end for which the last retry has asked; {@code TRIED} if there was none. */
    public State decision = State.TRIED;

    public int revision;
    public int settlements;

    /** Part of the key of the confirm or the cancel. A branch makes only one of them, and never a second try. */
    public int generation;

    public int failures;
    public String lastError = "";

    /** Whether an operator has given the try's answer, and no participant has read it yet. */
    public boolean isUnchecked;

    /**
     * Whether {@link ChildTable} has children of this branch. If so, the row stays due after its end, and is not
     * deleted.
     */
    public boolean hasChildren;

    public static BranchNotes read(byte @Nullable [] stored) {
        BranchNotes notes = new BranchNotes();
        if (stored != null) {
            new String(stored, StandardCharsets.UTF_8)
                    .lines()
                    .map(line -> line.split(" ", 2))
                    .forEach(words -> notes.set(words[0], words[1]));
        }
        return notes;
    }

    private void set(String name, String value) {
        switch (name) {
            case "stop" -> stop = Stop.valueOf(value);
            case "decision" -> decision = State.of(Integer.parseInt(value));
            case "revision" -> revision = Integer.parseInt(value);
            case "settlements" -> settlements = Integer.parseInt(value);
            case "generation" -> generation = Integer.parseInt(value);
            case "failures" -> failures = Integer.parseInt(value);
            case "error" -> lastError = value;
            case "unchecked" -> isUnchecked = Boolean.parseBoolean(value);
            case CHILDREN -> hasChildren = Boolean.parseBoolean(value);
            case "runner" -> runners.add(value);
            case "history" -> history.add(value);
            default -> {} // a later release gives the row another state if its notes must not be ignored
        }
    }

    public byte[] toBytes() {
        List<String> lines = new ArrayList<>(List.of(
                "stop " + stop,
                "decision " + decision.code,
                "revision " + revision,
                "settlements " + settlements,
                "generation " + generation,
                "failures " + failures,
                "error " + lastError,
                "unchecked " + isUnchecked));
        if (hasChildren) {
            lines.addFirst(CHILDREN + " true");
        }
        runners.forEach(runner -> lines.add("runner " + runner));
        history.forEach(event -> lines.add("history " + event));
        return lines.stream()
                .map(LogText::escape)
                .map(line ->
                        line.substring(0, Math.min(line.length(), line.startsWith("error ") ? MAX_ERROR : MAX_LINE)))
                .collect(Collectors.joining("\n"))
                .getBytes(StandardCharsets.UTF_8);
    }

    boolean keepsFailing() {
        return failures >= FAILURES_FOR_ATTENTION;
    }

    /** Whether an open external branch has the state {@link TccGuardRow#OPEN_WITH_NOTES}. */
    public boolean mustBeRead() {
        return settlements > 0 || keepsFailing();
    }

    public void stopFor(Stop cause) {
        stop = cause;
        revision++;
    }

    /** Lets the counts begin again, after an operator has dealt with the branch. */
    public void forgetRepeats() {
        runners.clear();
        failures = 0;
        lastError = "";
    }

    public void record(Instant time, String event) {
        revision++;
        history.add(time + " " + event);
        if (history.size() > MAX_HISTORY) {
            history.remove(0);
        }
    }
}
