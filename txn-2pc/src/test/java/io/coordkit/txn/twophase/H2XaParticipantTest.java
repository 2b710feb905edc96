package io.coordkit.txn.twophase;

import javax.sql.XADataSource;
import org.junit.jupiter.api.Tag;

/** On H2 in memory. */
@Tag("slow")
@Tag("platform")
class H2XaParticipantTest extends XaParticipantContract {
    @Override
    XADataSource database() {
        return H2TwoPhaseTest.inMemory();
    }

    @Override
    boolean refusesWrites() {
        return false;
    }
}
