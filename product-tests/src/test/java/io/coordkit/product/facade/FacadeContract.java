package io.coordkit.product.facade;

import static org.assertj.core.api.Assertions.fail;

import io.coordkit.product.facade.Finding.Check;
import io.coordkit.testkit.Conformance;
import io.coordkit.testkit.TestSize;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The rules of {@code docs/contributors/contract/facade.md}. All of them judge the same rounds of the bank. The system
 * property {@code coordkit.facade.rounds} sets their number, and each round has the next seed.
 */
@Tag("conformance")
@ExtendWith(Conformance.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class FacadeContract {
    private final List<Round> rounds = new ArrayList<>();

    abstract Stack stack();

    @BeforeAll
    @Timeout(value = 1, unit = TimeUnit.DAYS) // each wait of a round has its own limit
    void runTheBank() {
        long first = TestSize.seed(getClass());
        for (int i = 0; i < Integer.getInteger("coordkit.facade.rounds", 1); i++) {
            long seed = first + i;
            rounds.add(Round.run(stack(), seed, Round.emptyFolder(stack().id() + "-" + seed)));
        }
        if (rounds.getFirst().isOnMariaDb) {
            Conformance.standIn(getClass(), "MySQL", "MariaDB");
        }
    }

    @Test
    void F1_withoutAFence_theNaiveBankIsRight() {
        rounds.forEach(round -> rejectFindings(round, round.calm, finding -> true));
    }

    @Test
    void F2_underFaults_noMoneyIsLostOrCreated() {
        passes(Check.BALANCES);
    }

    @Test
    void F3_underFaults_theBooksAgreeWithTheAnswers() {
        passes(Check.OUTCOMES);
    }

    @Test
    void F4_underFaults_noIdOccursTwice() {
        passes(Check.UNIQUE_IDS);
    }

    @Test
    void F5_afterFaults_nothingStaysReservedOrPrepared() {
        passes(Check.NOTHING_OPEN);
    }

    @Test
    void F6_afterEachFault_eachProcessWorksAgain() {
        passes(Check.RECOVERY);
    }

    private void passes(Check check) {
        rounds.forEach(round -> rejectFindings(round, round.stormy, finding -> finding.check() == check));
    }

    private static void rejectFindings(Round round, Stage stage, Predicate<Finding> isOfRule) {
        List<Finding> findings = stage.findings().stream().filter(isOfRule).toList();
        if (!findings.isEmpty()) {
            fail("Seed " + round.seed + ", with logs in " + round.folder + ":\n" + Report.explain(stage, findings));
        }
    }
}
