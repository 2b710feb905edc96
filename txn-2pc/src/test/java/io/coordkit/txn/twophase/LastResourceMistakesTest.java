package io.coordkit.txn.twophase;

import static io.coordkit.txn.twophase.MistakesTest.in;
import static net.bytebuddy.matcher.ElementMatchers.isConstructor;
import static net.bytebuddy.matcher.ElementMatchers.named;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import io.coordkit.internal.sql.RowUpdate;
import io.coordkit.internal.sql.StatementSetting;
import io.coordkit.testkit.TooLate;
import io.coordkit.txn.core.internal.LogRules;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.spi.TxnRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.implementation.FixedValue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.testkit.engine.EngineTestKit;

/** Each mistake in last-resource commit makes a test fail with a wrong result, and not only with a timeout. */
@Tag("variant")
class LastResourceMistakesTest {
    private static final String COMMIT = "twophase.internal.database.PostgresDecidingCommit";
    private static final String FAILOVER = "commitThatTheStandbyLacks_isNotFollowed_althoughItsWaitIsCancelled";

    static Stream<Arguments> mistakes() {
        return Stream.of(
                Arguments.argumentSet(
                        "takes a lost answer for an abort",
                        in("coordinator.internal.LastResourceCommit", named("decide"), AsksNoLog.class),
                        LastResourceFaultsTest.class,
                        "lostAnswer_isCommitted"),
                Arguments.argumentSet(
                        "writes no abort",
                        in("coordinator.internal.LastResourceCommit", named("decide"), AsksNoLog.class),
                        LastResourceFaultsTest.class,
                        "requestAfterTheOwnAbort_commitsNothing"),
                Arguments.argumentSet(
                        "inserts after the deadline",
                        in("core.internal.sql.LogTable", named("insertInBranch"), NoDeadline.class),
                        LastResourceFaultsTest.class,
                        "requestAfterTheDeadline_commitsNothing_althoughTheAbortIsPurged"),
                Arguments.argumentSet(
                        "lets the body switch off the wait for the standby",
                        in(COMMIT, isConstructor(), NoWait.class),
                        LastResourceFailoverTest.class,
                        FAILOVER),
                Arguments.argumentSet(
                        "lets the body hide the warning about a cancelled wait",
                        in(COMMIT, isConstructor(), NoWarning.class),
                        LastResourceFailoverTest.class,
                        FAILOVER),
                Arguments.argumentSet(
                        "always prepares",
                        in(COMMIT, named("isPossible"), FixedValue.value(false)),
                        PostgreSqlLastResourceTwoPhaseTest.class,
                        "X1_bothAreWritten_andNothingStaysPrepared"));
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void mistake_isFound(MutantLoader.Change mistake, Class<?> test, String method) throws Exception {
        Class<?> loaded = new MutantLoader(List.of(mistake)).loadClass(test.getName());

        Stream<Throwable> failures = EngineTestKit.engine("junit-jupiter")
                .selectors(selectMethod(loaded, method))
                .execute()
                .testEvents()
                .failed()
                .map(event -> event.getRequiredPayload(TestExecutionResult.class)
                        .getThrowable()
                        .orElseThrow());

        assertThat(failures.peek(failure -> System.out.println("Found by " + method + ": " + failure)))
                .singleElement()
                .isInstanceOf(AssertionError.class)
                .isNotInstanceOf(TooLate.class);
    }

    /** Takes each proposal for the decision. */
    static final class AsksNoLog {
        @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
        static boolean enter() {
            return true;
        }

        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable") // it is written
        static void exit(@Advice.Argument(0) TxnProposal proposal, @Advice.Return(readOnly = false) TxnRecord entry) {
            entry = LogRules.newRecord(proposal);
        }
    }

    /** Replaces the deadline in the insert's condition. */
    static final class NoDeadline {
        @Advice.OnMethodExit
        static void exit(@Advice.Return(readOnly = false) RowUpdate insert) {
            List<Object> arguments = new ArrayList<>(insert.arguments());
            arguments.set(arguments.size() - 2, Long.MAX_VALUE);
            insert = new RowUpdate(insert.statement(), arguments);
        }
    }

    /** Does not restore {@code synchronous_commit}. */
    static final class NoWait {
        @Advice.OnMethodExit
        static void exit(@Advice.FieldValue(value = "checkBeforeInsert", readOnly = false) StatementSetting before) {
            before = new StatementSetting(before.set().replaceAll("SET LOCAL synchronous_commit[^;]*;", ""), "");
        }
    }

    /** Does not restore {@code client_min_messages}. */
    static final class NoWarning {
        @Advice.OnMethodExit
        static void exit(@Advice.FieldValue(value = "checkBeforeInsert", readOnly = false) StatementSetting before) {
            before = new StatementSetting(before.set().replaceAll("SET LOCAL client_min_messages[^;]*;", ""), "");
        }
    }
}
