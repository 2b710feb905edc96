package io.coordkit.txn.core.internal;

import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.logging.LogContext;
import java.util.function.Supplier;
import javax.sql.DataSource;

/** Continues the caller's trace on the threads of one participant. Thread-safe. */
public final class ParticipantTraces {
    private final ApplicationFramework framework = ApplicationFramework.onClassPath();
    private final DataSource source;
    private final String participant;

    public ParticipantTraces(DataSource source, String participant) {
        this.source = source;
        this.participant = participant;
    }

    public <T> T call(LogContext caller, Supplier<T> work) {
        return caller.call(() -> framework.serve(source, participant, work));
    }
}
