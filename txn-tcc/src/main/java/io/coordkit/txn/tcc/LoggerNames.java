package io.coordkit.txn.tcc;

/** The names of the participant's loggers. Users configure them, so they do not follow the internal packages. */
final class LoggerNames {
    static final String PARTICIPANT = "io.coordkit.txn.tcc.GuardedParticipant";
    static final String KEY_SALT = "io.coordkit.txn.tcc.KeySalt";

    private LoggerNames() {}
}
