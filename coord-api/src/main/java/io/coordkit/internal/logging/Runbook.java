package io.coordkit.internal.logging;

/**
 * The entries of the runbook that messages name. Add the pointer where a text is logged or shown. A stored text must not
 * contain it, because that text can outlive the heading.
 */
public enum Runbook {
    TRANSACTION("a-transaction-needs-attention"),
    REFUSED_DECISION("a-participant-refuses-the-decision"),
    UNFINISHED_TRANSACTION("a-transaction-stays-unfinished"),
    BRANCH("a-branch-needs-attention"),
    OPEN_RESERVATION("a-reservation-stays-open"),
    FAILING_COORDINATOR("new-transactions-fail"),
    LOST_LOG("the-log-is-damaged-or-lost"),
    PREPARED_BRANCH("a-branch-stays-prepared"),
    ENDING_BY_SQL("coordctl-cannot-end-a-prepared-branch"),
    DIVERGENCE("the-databases-may-differ"),
    OUTSIDE_BRANCH("an-external-branch-needs-attention"),
    SAGA("a-saga-needs-attention"),
    UNFINISHED_SAGA("a-saga-does-not-move"),
    MISSING_DEFINITION("no-process-can-run-a-saga"),
    MESSAGE("a-message-is-stuck"),
    BACKLOG("the-backlog-grows"),
    IDS("ids-stop-or-run-out"),
    ID_COUNTER("an-id-counter-went-back"),
    APPLICATION_CODE("your-code-has-failed"),
    INTERNAL_TASK("an-internal-task-has-failed");

    private final String pointer;

    Runbook(String anchor) {
        this.pointer = "See docs/production/runbook.md#" + anchor;
    }

    /** Returns the entry for a branch of a TCC participant that needs attention. */
    public static Runbook ofBranch(boolean isExternal) {
        return isExternal ? OUTSIDE_BRANCH : BRANCH;
    }

    /** Returns the sentence that points to this entry, without a full stop. */
    public String see() {
        return pointer;
    }
}
