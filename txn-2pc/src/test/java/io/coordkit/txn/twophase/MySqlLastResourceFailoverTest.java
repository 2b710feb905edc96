package io.coordkit.txn.twophase;

import static io.coordkit.txn.twophase.TestShop.MAX_WAIT;
import static io.coordkit.txn.twophase.TestShop.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.SqlEndpoint;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import java.util.List;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** A last-resource commit waits for a semi-synchronous replica that never gets it. */
class MySqlLastResourceFailoverTest extends MySqlLastResourceFixture {
    /** The reasons of the abort. Not every version of MySQL lists the waiting commit. */
    private static final String LISTED = "the last-resource commit got no answer";

    private static final String NOT_LISTED = "was lost before the prepare";

    @SuppressWarnings("NullAway.Init")
    private static SqlEndpoint endpoint;

    MySqlLastResourceFailoverTest() {
        super(endpoint::createDatabase, Servers.shared().mySql()::createDatabase);
    }

    @BeforeAll
    static void start() {
        endpoint = SqlEndpoint.mySqlSemiSync();
    }

    @AfterAll
    static void stop() {
        endpoint.close();
    }

    private List<String> waitingDecisions() {
        return shop.query("SELECT info FROM information_schema.processlist WHERE info LIKE 'INSERT%txn_log%'"
                + " AND info NOT LIKE '%FROM DUAL%'");
    }

    /** The coordinator's retry of the vote may find the branch in {@code XA RECOVER}. */
    @Test
    void aCommitThatIsListedAsPrepared_isNoVote() throws Exception {
        TwoPhase coordinator = open(builder(shop.url() + "&socketTimeout=2000"));
        run(coordinator, "connect", both("connect")).orElseThrow();
        endpoint.awaitReplicated();
        endpoint.stallReplica();

        Future<Outcome<String>> outcome = LastResourceFixture.inBackground(() -> run(coordinator, "a", both("a")));
        Patiently.await(
                "the coordinator's decision waits for the branch's row",
                MAX_WAIT,
                () -> !waitingDecisions().isEmpty());
        assertThat(waitingDecisions()).singleElement().asString().containsAnyOf(LISTED, NOT_LISTED);
        endpoint.failOver();

        assertThat(outcome.get()).isNotInstanceOf(Outcome.Committed.class);
        Patiently.await(
                "it is decided", MAX_WAIT, () -> coordinator.outcome("a").isPresent());
        assertWritten("a", false);
    }
}
