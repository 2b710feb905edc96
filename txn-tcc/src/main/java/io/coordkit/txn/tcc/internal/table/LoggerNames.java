package io.coordkit.txn.tcc.internal.table;

/** The names of the participant's loggers. Users configure them, so they do not follow the internal packages. */
public final class LoggerNames {
    public static final String PARTICIPANT = "io.coordkit.txn.tcc.GuardedParticipant";
    static final String KEY_SALT = "io.coordkit.txn.tcc.KeySalt";

    private LoggerNames() {}
}
