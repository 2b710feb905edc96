package io.coordkit.txn.core.internal;

import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnProposal;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * One word that a log keeps about itself. It is the last word in the reason of an abort, under a gid that no transaction
 * uses. A log decides only once about each gid, so the first writer wins.
 *
 * @param explanation the first words of the reason, for people who list transactions
 */
public record PermanentEntry(String gid, String explanation) {
    /** A log keeps an abort at least until its deadline, so it never deletes this one. */
    private static final Instant NEVER = Instant.parse("9999-12-31T00:00:00Z");

    /** Returns the stored word; empty if there is none yet. */
    public Optional<String> read(TxnLog log) {
        return log.status(gid).map(status -> lastWord(status.reason()));
    }

    /** Stores the word unless the log already has one, and returns the one that stands. */
    public String write(TxnLog log, String word, String coordinator) {
        Decision abort = Decision.abort(explanation + " " + word);
        return lastWord(log.decide(new TxnProposal(gid, abort, NEVER, coordinator, List.of()))
                .reason());
    }

    private static String lastWord(String reason) {
        return reason.substring(reason.lastIndexOf(' ') + 1);
    }
}
