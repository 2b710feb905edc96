package io.coordkit.testkit.sql;

/** The deliberate faults of a {@link SqlCounter}. Each name begins with the rule that must detect it. */
enum CounterFault {
    NONE,
    S1_COMMITS_AN_ABANDONED_TRANSACTION,
    S1_DOES_NOT_RESTORE_AUTO_COMMIT,
    S1_NAMES_ITS_TABLE_WITHOUT_THE_SCHEMA,
    S1_STAYS_READ_ONLY,
    S2_CHANGES_A_SETTING_OF_THE_SESSION,
    S2_DOES_NOT_REPEAT_AFTER_A_CONFLICT,
    S3_KEEPS_NO_RESERVED_CONNECTION,
    S3_FINDS_ITS_ROW_BY_CTID;

    String rule() {
        return name().substring(0, name().indexOf('_'));
    }
}
