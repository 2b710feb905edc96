package io.coordkit.testkit.txn;

import java.util.Set;

/** Faults of a participant's guard. Each breaks the rule at the beginning of its name. */
enum GuardFault {
    NONE,
    T21_CONFIRMS_AGAIN,
    T22_RUNS_THE_EMPTY_CANCEL,
    T23_FORGETS_ON_CANCEL,
    T24_CONFIRMS_WITHOUT_TRY,
    T25_IGNORES_THE_PAYLOAD,
    T26_IGNORES_THE_EPOCH,
    T27_REMEMBERS_THE_REFUSED,
    T28_KEEPS_THE_EFFECT_OF_A_FAILURE,
    T29_IGNORES_CASE,
    T30_GIVES_UP_UNDER_CONTENTION,
    T31_CANCELS_WHATEVER_IT_IS_TOLD,
    T32_TAKES_SILENCE_FOR_A_NO,
    T33_ASKS_WITH_ANOTHER_EPOCH,
    T34_ASKS_ABOUT_WHAT_IS_ENDED,
    T35_REMEMBERS_A_STEP_THAT_COMMITTED_EARLY,
    T36_WAITS_FOR_THE_LOCKED,
    T37_REPEATS_WHAT_A_PROCEDURE_COMMITTED,
    T38_FORGETS_THE_RESULT_AT_THE_CONFIRM,
    T38_REFUSES_A_REPEAT_AFTER_A_TAKEOVER,
    T39_CANCELS_WITHOUT_THE_RESULT,
    T40_TAKES_AN_EMPTY_RESULT_FOR_NONE,
    T40_KEEPS_A_TRY_WHOSE_RESULT_IS_TOO_LARGE,
    T80_IGNORES_THE_LOG,
    T80_REFUSES_THE_FOREIGN_CANCEL,
    T81_ASKS_WITH_ITS_OWN_NAME,
    T95_CONFIRMS_WITHOUT_THE_LOCK,
    T95_CANCELS_WITHOUT_THE_LOCK,
    T95_SWEEPS_WITHOUT_THE_LOCK,
    T95_LOCKS_THE_EMPTY_CANCEL;

    String rule() {
        return name().substring(0, name().indexOf('_'));
    }

    /** All rules that this fault breaks. The rules on results also check what refused and cancelled tries leave. */
    Set<String> brokenRules() {
        return switch (this) {
            case T22_RUNS_THE_EMPTY_CANCEL -> Set.of(rule(), "T40");
            case T23_FORGETS_ON_CANCEL, T25_IGNORES_THE_PAYLOAD -> Set.of(rule(), "T38");
            case T31_CANCELS_WHATEVER_IT_IS_TOLD -> Set.of(rule(), "T95"); // whose branches also ask for their outcome
            default -> Set.of(rule());
        };
    }
}
