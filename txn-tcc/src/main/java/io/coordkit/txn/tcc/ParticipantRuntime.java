package io.coordkit.txn.tcc;

import io.coordkit.internal.Stores;
import io.coordkit.jdbc.internal.SqlClient;
import io.coordkit.time.Scheduler;
import io.coordkit.txn.core.internal.participant.ParticipantEntry;
import io.coordkit.txn.spi.InquiryEndpoint;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * The settings and threads of one participant; see {@link GuardedParticipantBuilder}.
 *
 * @param homes the endpoints for outcome queries, by the name of the log; empty if the participant asks none
 * @param stores shared by all participants of one Coordkit instance or Spring application
 */
record ParticipantRuntime(
        String name,
        SqlClient client,
        Stores stores,
        CallChains chains,
        Optional<String> schema,
        Duration ttl,
        Duration retention,
        Map<String, InquiryEndpoint> homes,
        ParticipantEntry entry,
        LockedCalls calls,
        Scheduler scheduler) {}
