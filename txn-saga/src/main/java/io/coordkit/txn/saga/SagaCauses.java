package io.coordkit.txn.saga;

import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.OldestRow;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.internal.MissingDefinition;
import io.coordkit.txn.internal.AttentionCause;
import io.coordkit.txn.internal.AttentionCause.Kind;
import io.coordkit.txn.saga.SagaRow.Attention;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Lets the database count the sagas that have stopped, and those that no process can continue. */
record SagaCauses(SagaStore store, Collection<RegisteredDefinition<?>> registered) {
    private static final String COLUMNS = "name, version, plan, step_no, state, attention";

    private record Group(
            String name,
            int version,
            String plan,
            int step,
            SagaState state,
            Attention attention,
            long count,
            OldestRow oldest) {}

    List<AttentionCause> count(Statements sql) throws SQLException {
        List<Group> groups = sql.list(
                SagaCauses::group,
                "SELECT " + COLUMNS + ", COUNT(*), MIN(" + OldestRow.sortKey("COALESCE(attention_ms, started_ms)", "id")
                        + ") FROM " + store.table() + " WHERE " + SagaQueues.OPEN + " GROUP BY " + COLUMNS);
        Set<String> living = store.processes().livingPlans(sql);
        List<AttentionCause> causes = new ArrayList<>();
        OpenDefinitions definitions = null;
        for (Group group : groups) {
            if (group.attention() != Attention.NONE) {
                causes.add(stopped(sql, group));
            } else if (!living.contains(group.plan())) {
                String text = "Saga '" + group.name() + "': no running process has registered version "
                        + group.version() + " with these steps";
                definitions = definitions == null ? OpenDefinitions.read(sql, store, registered) : definitions;
                String detail = definitions
                        .missing(group.plan())
                        .map(MissingDefinition::text)
                        .orElse("");
                causes.add(new AttentionCause(text, Kind.PROCESS, group.name(), group.count(), example(group, detail)));
            }
        }
        return causes;
    }

    private static Group group(ResultSet row) throws SQLException {
        return new Group(
                row.getString(1),
                row.getInt(2),
                row.getString(3),
                row.getInt(4),
                SagaRow.STATES.get(row.getInt(5) - 1),
                Attention.of(row.getInt(6)),
                row.getLong(7),
                OldestRow.parse(row.getString(8)));
    }

    private AttentionCause stopped(Statements sql, Group group) throws SQLException {
        Optional<SagaRow> oldest = store
                .sagas()
                .select(sql, false, " WHERE id = ?", group.oldest().key())
                .stream()
                .findFirst();
        StepList steps = oldest.map(row -> row.start.steps()).orElse(new StepList(List.of()));
        return new AttentionCause(
                text(group.name(), steps, group.step(), group.state(), group.attention()),
                group.attention() == Attention.FAILED ? Kind.REPAIR : Kind.CHECK,
                group.name(),
                group.count(),
                example(group, oldest.map(row -> row.lastError).orElse("")));
    }

    private static AttentionCause.Example example(Group group, String error) {
        return new AttentionCause.Example(group.oldest().key(), group.oldest().time(), error);
    }

    /** Returns the cause of one saga; empty if it needs no attention. */
    static String text(SagaRow row) {
        return text(row.name(), row.start.steps(), row.stepNo, row.state, row.attention);
    }

    private static String text(String name, StepList steps, int number, SagaState state, Attention attention) {
        String step = number >= 0 && number < steps.size()
                ? "step '" + steps.get(number).name() + "'"
                : "a step";
        String saga = "Saga '" + name + "'" + (state.equals(SagaState.COMPENSATING) ? ", while compensating: " : ": ");
        return switch (attention) {
            case NONE -> "";
            case FAILED -> saga + step + " has failed";
            case KEY_FORGOTTEN -> saga + "the service of " + step + " may have forgotten its key";
            case IN_DOUBT, GUARD_IN_DOUBT ->
                attention == Attention.GUARD_IN_DOUBT && state.equals(SagaState.COMPENSATING)
                        ? saga + "the compensation of " + step + " must be checked"
                        : saga + step + " may be done in part";
            case STOPPED -> saga + "an operator has stopped " + step;
            case NO_RESULT -> saga + step + " was settled without a usable result";
            case LATE_SUCCESS -> saga + "a call has succeeded after it was settled";
            case SIGNAL_OVERDUE -> saga + "the signal of " + step + " is overdue";
            case SIGNAL_UNREADABLE -> saga + "the signal of " + step + " has an unreadable value";
        };
    }
}
