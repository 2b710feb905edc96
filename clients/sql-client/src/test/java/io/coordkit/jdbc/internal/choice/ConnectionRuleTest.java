package io.coordkit.jdbc.internal.choice;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The aims of the rule hold for every combination of facts. {@code ConnectionChoiceTest} has the cases on a real pool. */
class ConnectionRuleTest {
    private static final Fact[] ALL = Fact.values();

    private static Facts facts(String names) {
        return Stream.of(names.split(" ")).map(Fact::valueOf).reduce(Facts.NONE, Facts::and, Facts::and);
    }

    /** Whatever else is true, except for the absent facts. */
    private static Set<Choice> possibleChoices(String present, String absent) {
        Set<Choice> choices = EnumSet.noneOf(Choice.class);
        collect(facts(present), facts(present + " " + absent), 0, choices);
        return choices;
    }

    private static void collect(Facts given, Facts fixed, int next, Set<Choice> choices) {
        if (next == ALL.length) {
            choices.add(ConnectionRule.choose(given));
            return;
        }
        collect(given, fixed, next + 1, choices);
        if (!fixed.has(ALL[next])) {
            collect(given.and(ALL[next]), fixed, next + 1, choices);
        }
    }

    @Test
    void everySearch_ends_becauseNoChoiceIsRepeatedAfterItsFinding() {
        Stream.of(Choice.values())
                .flatMap(choice -> choice.findings().stream())
                .distinct()
                .forEach(finding -> assertThat(possibleChoices(finding.name(), ""))
                        .as("after %s", finding)
                        .noneMatch(choice -> choice.findings().contains(finding)));
    }

    @Test
    void stepInAHook_neverGetsAnUnpreparedConnection() {
        assertThat(possibleChoices("STEP HOOK WRAPPED", "OWN_WRITES"))
                .containsOnly(Choice.CALLER_SCOPED_OR_JOINED, Choice.MANAGER);
    }

    @Test
    void localWorkBehindAWrapper_getsOnlyAPreparedAndCheckedConnection() {
        assertThat(possibleChoices("OWN_WRITES WRAPPED", ""))
                .containsOnly(
                        Choice.CALLER_SCOPED,
                        Choice.CALLER_SCOPED_UNLESS_SHARED,
                        Choice.MANAGER_UNLESS_IN_TRANSACTION,
                        Choice.REFUSAL);
    }

    @Test
    void onABarePool_noChoiceTakesARoundTrip() {
        assertThat(possibleChoices("HAS_RESERVED", "WRAPPED MANAGER_BORROWS EMBEDDED_FILE UNSEEN_JTA"))
                .containsOnly(Choice.POOL_DIRECTLY, Choice.POOL_BY_OTHER_THREAD, Choice.RESERVED_FIRST);
    }

    /** These differ in the thread or in the wait, which the code cannot see from its connection. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            OWN_WRITES EMBEDDED_FILE                                   | THREAD_OF_COORDINATOR
            OWN_WRITES UNSEEN_JTA                                      | THREAD_OF_COORDINATOR
            STEP OWN_SOURCE                                            | POOL_DIRECTLY
            STEP OWN_THREAD                                            | POOL_DIRECTLY
            STEP OWN_THREAD HAS_RESERVED POOL_HAS_IDLE                 | POOL_DIRECTLY
            STEP OWN_THREAD HAS_RESERVED                               | POOL_BY_OTHER_THREAD
            STEP OWN_THREAD UNSEEN_JTA                                 | POOL_BY_OTHER_THREAD
            STEP POOL_HAS_IDLE                                         | POOL_BY_OTHER_THREAD
            OWN_THREAD HOOK WRAPPED                                    | POOL_BY_OTHER_THREAD
            STEP OWN_THREAD HAS_RESERVED POOL_HAS_IDLE BEYOND_BUDGET   | RESERVED_FIRST
            STEP OWN_THREAD HAS_RESERVED POOL_EXHAUSTED                | RESERVED_FIRST
            RENEWAL OWN_THREAD HAS_RESERVED POOL_HAS_IDLE              | RESERVED_FIRST
            """)
    void facts_giveTheirChoice(String names, Choice choice) {
        assertThat(ConnectionRule.choose(facts(names))).isEqualTo(choice);
    }
}
