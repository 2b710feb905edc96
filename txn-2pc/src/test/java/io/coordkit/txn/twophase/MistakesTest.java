package io.coordkit.txn.twophase;

import static net.bytebuddy.matcher.ElementMatchers.any;
import static net.bytebuddy.matcher.ElementMatchers.isDeclaredBy;
import static net.bytebuddy.matcher.ElementMatchers.isPackagePrivate;
import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.takesArguments;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import com.mysql.cj.jdbc.MysqlXADataSource;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.xa.XaPool;
import io.coordkit.testkit.Crowd;
import io.coordkit.testkit.TestSize;
import io.coordkit.testkit.server.MariaDbServer;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.twophase.internal.database.BranchName;
import io.coordkit.txn.twophase.internal.database.XaBranch;
import java.lang.reflect.Method;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.XADataSource;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.asm.MemberSubstitution;
import net.bytebuddy.description.method.MethodDescription;
import net.bytebuddy.implementation.FixedValue;
import net.bytebuddy.implementation.Implementation;
import net.bytebuddy.implementation.MethodCall;
import net.bytebuddy.implementation.StubMethod;
import net.bytebuddy.matcher.ElementMatcher;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.MethodSelector;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.testkit.engine.EngineTestKit;
import org.junit.platform.testkit.engine.Event;
import org.junit.platform.testkit.engine.Events;

/**
 * Each mistake in the coordinator or participant makes the rules about it fail. Each rule detects a mistake.
 *
 * <p>This class is public, because a changed class in another package calls {@link #kill}.
 */
@Tag("slow")
@Tag("extended")
public class MistakesTest {
    private static final int AT_ONCE = 4;

    /** A mistake, and the rules that detect it. */
    private record Mistake(String what, Class<?> on, Set<String> rules, List<MutantLoader.Change> changes) {}

    private static final List<Mistake> MISTAKES = List.of(
            onMariaDb(
                    "takes XAER_NOTA for done, although the branch is listed",
                    "X9 X10 X12",
                    in("twophase.internal.database.XaDialect", named("endBy"), Known.class)),
            onMariaDb(
                    "leaves a branch to the connection that holds it",
                    "X9 X10 X12",
                    in("twophase.internal.database.MySqlXa", named("endHolder"), FixedValue.value(false))),
            onMariaDb(
                    "takes what had nothing to commit for a heuristic outcome",
                    "X51",
                    in("twophase.internal.database.MySqlXa", named("hadNothingToCommit"), FixedValue.value(false))),
            onMariaDb(
                    "ends whatever connection has that number",
                    "X11",
                    in(
                            "twophase.internal.database.MySqlXa",
                            named("kill"),
                            MethodCall.invoke(method(MistakesTest.class, "kill"))
                                    .withArgument(0, 1))),
            mistake(
                    "forgets that a body has run out of time",
                    "X6",
                    in("twophase.XaTransaction", named("expire"), StubMethod.INSTANCE)),
            mistake(
                    "lends connections as they are",
                    "X2 X14 X49",
                    in(
                            MutantLoader.RUNNER + "RestrictedConnection$Restricted",
                            named("invoke"),
                            MethodCall.invoke(named("call")).withArgument(1, 2))),
            mistake(
                    "does not see that a deadlock has rolled everything back",
                    "X52",
                    in(MutantLoader.RUNNER + "CommitBlocker", named("requireCommittable"), StubMethod.INSTANCE)),
            mistake(
                    "takes nothing back that it has lent",
                    "X49",
                    in(
                            MutantLoader.RUNNER + "RestrictedConnection",
                            named("takeBack").or(named("revoke")),
                            StubMethod.INSTANCE)),
            mistake(
                    "takes all logs of one name for one",
                    "X54",
                    in("core.internal.StoredLogId", named("of"), FixedValue.value("default"))),
            mistake(
                    "takes unknown for done",
                    "X9 X10 X12",
                    in("twophase.internal.database.PreparedBranches", named("settle"), done())),
            mistake(
                    "keeps no names",
                    "X13",
                    in("twophase.internal.database.ResourceName", named("claim"), StubMethod.INSTANCE)),
            mistake(
                    "forgets the last resource",
                    "X15 X16",
                    in(
                            "coordinator.internal.DecisionWriter",
                            named("with"),
                            MethodCall.invoke(named("inLog")).withArgument(1))),
            mistake("votes also when alone", "X17 X19", in("twophase.XaTransaction", named("onlyBranch"), empty())),
            mistake(
                    "does not see what was decided alone",
                    "X17",
                    in("twophase.XaTransaction", named("hasOnePhaseOutcome"), FixedValue.value(false))),
            mistake(
                    "knows nothing of what was decided",
                    "X18",
                    in("twophase.OnePhaseCommit", named("prevent"), empty()),
                    in("coordinator.internal.CoordinatorEngine", named("outcome"), empty())),
            mistake(
                    "takes a lost answer for an abort",
                    "X17 X19",
                    in(
                            "twophase.OnePhaseCommit",
                            named("abort"),
                            MethodCall.invoke(method(MistakesTest.class, "aborted"))
                                    .withArgument(1))),
            mistake(
                    "commits alone without a row",
                    "X17 X19",
                    in("twophase.OnePhaseOutcomes", named("commit"), FixedValue.value(true))),
            mistake(
                    "forgets what was done",
                    "X20",
                    in("twophase.internal.database.XaGuard", named("isNew"), FixedValue.value(true))),
            mistake(
                    "does not find what is prepared",
                    "X20 X23 X25 X26",
                    in(
                            "twophase.internal.database.OpenDatabase",
                            named("findPrepared").or(named("findForVote")),
                            empty())),
            mistake(
                    "commits whatever is said",
                    "X21 X27 X33",
                    in("twophase.internal.database.BranchCompletion", named("end"), Always.class)),
            mistake(
                    "forgets what was cancelled",
                    "X21",
                    in("twophase.BranchVotes", named("cancel"), StubMethod.INSTANCE)),
            mistake("tells no reason", "X22", in("RefusedException", named("toReply"), refused())),
            mistake(
                    "does not interrupt the work",
                    "X24 X53",
                    in("twophase.internal.database.OpenBranches", named("abort"), StubMethod.INSTANCE)),
            mistake(
                    "forgets the votes",
                    "X29 X30 X31 X32",
                    in("twophase.ThreePhaseRows", named("preCommit"), FixedValue.value(true))),
            mistake(
                    "forgets what ended alone, and what was decided",
                    "X28 X29 X30 X50",
                    in("twophase.ThreePhaseRows", named("decide"), empty())),
            mistake(
                    "forgets what was decided before it is done",
                    "X50",
                    in("twophase.ThreePhaseBranches", named("decide"), Forgets.class)),
            mistake(
                    "keeps what was done but not said",
                    "X50",
                    in("twophase.ThreePhaseBranches", named("deleteFinished"), StubMethod.INSTANCE)),
            mistake(
                    "asks no more once it has ended",
                    "X31",
                    in("twophase.ThreePhaseRows", named("withoutDecision"), nothing(List.class))),
            mistake(
                    "does not wait for the deadline",
                    "X33",
                    in("twophase.ThreePhaseRows", named("changeState"), NoCondition.class)),
            mistake(
                    "ends alone in two phases",
                    "X34",
                    in("twophase.ThreePhaseRows", named("find"), voted()),
                    in("twophase.ThreePhaseRows", named("endAlone"), FixedValue.value(true))),
            mistake(
                    "guesses without being told to",
                    "X35",
                    in(
                            "twophase.ParticipantPreparation",
                            named("canCommit"),
                            MethodCall.invoke(named("prepare")).withAllArguments())),
            mistake(
                    "has nobody to ask",
                    "X36",
                    new MutantLoader.Change(
                            "io.coordkit.txn.twophase.XaParticipant$Builder",
                            right -> right.visit(MemberSubstitution.relaxed()
                                    .method(named("isEmpty"))
                                    .stub()
                                    .on(named("open"))))),
            mistake(
                    "knows no owners",
                    "X11 X12 X37 X54",
                    in("twophase.internal.database.ResourceName", named("owner"), FixedValue.value("all"))),
            mistake(
                    "gives long names of coordinators the same short form",
                    "X55",
                    in("twophase.internal.database.ShortName", named("hash"), FixedValue.value("orders"))),
            mistake(
                    "does not know a log by its short name",
                    "X56",
                    in("twophase.internal.database.BranchXid", named("isDecidedBy"), FixedValue.value(false))),
            mistake(
                    "does not know whom it can ask",
                    "X43",
                    in("twophase.BranchVotes", named("isKnown"), FixedValue.value(true))),
            mistake(
                    "takes nothing for done",
                    "X38",
                    in("twophase.internal.database.XaGuard", named("isDone"), FixedValue.value(true))),
            mistake(
                    "holds what others have ended",
                    "X39",
                    in("twophase.internal.database.OpenDatabase", named("heldPrepared"), nothing(Set.class))),
            mistake(
                    "loses connections",
                    "X39 X40",
                    new MutantLoader.Change(
                            "io.coordkit.txn.twophase.internal.database.OpenBranches",
                            right -> right.visit(MemberSubstitution.relaxed()
                                    .method(named("discard").and(isDeclaredBy(XaPool.class)))
                                    .stub()
                                    .on(any())))),
            mistake(
                    "asks one after the other",
                    "X41",
                    in("coordinator.internal.NonBlockingInquiries", named("ask"), Waits.class)),
            mistake(
                    "does not see its own cancel",
                    "X32 X42",
                    in("twophase.ThreePhaseBranches", named("claim"), FixedValue.value(true))),
            mistake(
                    "prepares what only reads",
                    "X44 X47",
                    in("twophase.internal.database.H2Xa", named("hasChanged"), FixedValue.value(true))),
            mistake(
                    "waits for all databases at the start",
                    "X45",
                    in(
                            "twophase.internal.database.OpenDatabase",
                            named("openWhenAvailable"),
                            MethodCall.invoke(named("open").and(takesArguments(3)))
                                    .withArgument(0, 1, 2))),
            mistake(
                    "lists nothing that waits",
                    "X48",
                    in("twophase.InDoubtScan", takesArguments(0).and(named("waiting")), nothing(List.class))),
            mistake(
                    "takes branches after the body",
                    "X58",
                    in("twophase.XaTransaction", named("requireInBody"), StubMethod.INSTANCE)),
            mistake(
                    "takes every branch for its own",
                    "X59",
                    in("twophase.ParticipantCodes", named("refusal"), empty())),
            mistake(
                    "asks without a name",
                    "X60",
                    in("twophase.ParticipantInDoubt", named("sentName"), FixedValue.value(""))),
            mistake(
                    "takes any payload for the branch's",
                    "X46",
                    in("twophase.internal.database.XaGuard", named("hadAnotherPayload"), FixedValue.value(false))),
            mistake(
                    "returns before its databases have committed",
                    "X61",
                    in("coordinator.internal.Phase2Wait", named("forFirstAttempts"), StubMethod.INSTANCE)),
            mistake(
                    "loads a stored value before its commit is visible",
                    "X62",
                    in("coordinator.internal.Phase2Wait", named("awaitFinishedInLog"), FixedValue.value(true))),
            mistake(
                    "ends a branch that has only locked with its vote",
                    "X63",
                    in(
                            "twophase.internal.database.OpenBranches",
                            named("begin").and(takesArguments(4)).and(isPackagePrivate()),
                            Always.class),
                    in("twophase.internal.database.H2Xa", named("hasChanged"), FixedValue.value(false))),
            onMariaDb(
                    "reads before the body",
                    "X64",
                    in("twophase.internal.database.XaBranch", named("begin"), ReadsFirst.class)),
            mistake(
                    "leaves an unknown outcome to the caller",
                    "X65",
                    in("twophase.UnknownOnePhaseOutcomes", named("add"), StubMethod.INSTANCE)));

    private static Mistake mistake(String what, String rules, MutantLoader.Change... changes) {
        return mistake(what, H2TwoPhaseTest.class, rules, changes);
    }

    /** A mistake that does not matter on H2. */
    private static Mistake onMariaDb(String what, String rules, MutantLoader.Change... changes) {
        return mistake(what, OnMariaDb.class, rules, changes);
    }

    private static Mistake mistake(String what, Class<?> on, String rules, MutantLoader.Change... changes) {
        return new Mistake(
                what,
                on,
                Stream.of(rules.split(" ")).filter(rule -> !rule.isEmpty()).collect(Collectors.toUnmodifiableSet()),
                List.of(changes));
    }

    static MutantLoader.Change in(String type, ElementMatcher<MethodDescription> method, Implementation instead) {
        return new MutantLoader.Change(
                fullName(type), right -> right.method(method).intercept(instead));
    }

    static MutantLoader.Change in(String type, ElementMatcher<MethodDescription> method, Class<?> before) {
        return new MutantLoader.Change(
                fullName(type), right -> right.visit(Advice.to(before).on(method)));
    }

    private static String fullName(String type) {
        return type.startsWith(MutantLoader.RUNNER) ? type : "io.coordkit.txn." + type;
    }

    /** Turns every end into a commit. */
    static final class Always {
        @Advice.OnMethodEnter
        @SuppressWarnings("UnusedVariable") // it is written
        static void enter(@Advice.Argument(value = 1, readOnly = false) boolean commit) {
            commit = true;
        }
    }

    /** Turns every end into a rollback. */
    static final class Never {
        @Advice.OnMethodEnter
        @SuppressWarnings("UnusedVariable") // it is written
        static void enter(@Advice.Argument(value = 1, readOnly = false) boolean commit) {
            commit = false;
        }
    }

    /** Starts the snapshot of each new branch. */
    static final class ReadsFirst {
        @Advice.OnMethodExit
        static void exit(@Advice.Return XaBranch branch) throws SQLException {
            branch.session().execute("SELECT * FROM coordkit_xa_resource");
        }
    }

    /** Removes the condition of an update. */
    static final class NoCondition {
        @Advice.OnMethodEnter
        @SuppressWarnings("UnusedVariable") // it is written
        static void enter(@Advice.Argument(value = 4, readOnly = false) String condition) {
            condition = "";
        }
    }

    /** Deletes a decision directly after it was stored. */
    static final class Forgets {
        @Advice.OnMethodExit
        static void exit(@Advice.FieldValue("rows") ThreePhaseRows rows, @Advice.Argument(0) BranchName name) {
            rows.delete(name);
        }
    }

    /** Claims after each end that the server has known the branch. */
    static final class Known {
        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable") // it is written
        static void exit(@Advice.Return(readOnly = false) boolean known) {
            known = true;
        }
    }

    /** Waits for the answer to each question. */
    static final class Waits {
        @Advice.OnMethodExit
        static void exit(@Advice.Return CompletionStage<?> answer) {
            answer.toCompletableFuture().join();
        }
    }

    /** An abort, without reading the outcome. */
    public static TxnStatus aborted(String gid) {
        return new TxnStatus(gid, TxnState.ABORTED, "no answer", Instant.EPOCH, false, "");
    }

    /** Ends a connection without checking its owner. */
    public static boolean kill(Statements sql, long number) throws SQLException {
        sql.execute("KILL " + number);
        return true;
    }

    private static Method method(Class<?> type, String name) {
        return Arrays.stream(type.getMethods())
                .filter(method -> method.getName().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private static Implementation empty() {
        return MethodCall.invoke(method(Optional.class, "empty"));
    }

    private static Implementation nothing(Class<?> collection) {
        return MethodCall.invoke(Stream.of(collection.getMethods())
                .filter(method -> method.getName().equals("of") && method.getParameterCount() == 0)
                .findFirst()
                .orElseThrow());
    }

    private static Implementation done() {
        return MethodCall.construct(BranchReply.Done.class.getConstructors()[0]);
    }

    private static Implementation refused() {
        return MethodCall.construct(BranchReply.Refused.class.getConstructors()[0])
                .withMethodCall(MethodCall.invoke(method(BranchReply.Code.class, "valueOf"))
                        .with("BUSINESS"))
                .with("");
    }

    private static Implementation voted() {
        return MethodCall.invoke(method(Optional.class, "of"))
                .withMethodCall(MethodCall.invoke(takesArguments(String.class).and(named("valueOf")))
                        .with("CAN_COMMIT"));
    }

    @Test
    @Timeout(900)
    void eachMistakeBreaksTheRulesThatAreAboutIt() throws Exception {
        assertThatMistakesAreFound(H2TwoPhaseTest.class);
    }

    @Test
    @Timeout(900)
    void eachMistakeOnMariaDbBreaksTheRulesThatAreAboutIt() throws Exception {
        Servers.shared().mariaDb(); // skips the test if the server is missing
        assertThatMistakesAreFound(OnMariaDb.class);
    }

    private static void assertThatMistakesAreFound(Class<?> on) throws Exception {
        List<Mistake> mistakes =
                chosen().stream().filter(mistake -> mistake.on() == on).toList();
        assertThat(mistakes).isNotEmpty();
        List<Callable<String>> runs = mistakes.stream()
                .<Callable<String>>map(mistake -> () -> line(mistake, red(mistake, mistake.rules())))
                .toList();
        assertThat(Crowd.share(runs, AT_ONCE, Duration.ofMinutes(10)))
                .containsExactlyInAnyOrderElementsOf(mistakes.stream()
                        .map(mistake -> line(mistake, mistake.rules()))
                        .toList());
    }

    @Test
    void withoutAMistake_noRuleIsBroken() throws Exception {
        List<String> all = MISTAKES.stream()
                .flatMap(mistake -> mistake.rules().stream())
                .distinct()
                .sorted()
                .toList();
        assertThat(red(mistake("none", ""), Set.copyOf(TestSize.everyNth(9, 0, all))))
                .isEmpty();
    }

    /**
     * All mistakes with all their rules, if large tests run as a whole. Otherwise every sixth mistake, with at
     * least one of its rules.
     */
    private static List<Mistake> chosen() {
        if (TestSize.isFull()) {
            return MISTAKES;
        }
        Set<String> seen = new HashSet<>();
        return TestSize.everyNth(6, 0, MISTAKES).stream()
                .sorted(Comparator.comparingInt(mistake -> mistake.rules().size()))
                .map(mistake -> {
                    List<String> rules = mistake.rules().stream().sorted().toList();
                    List<String> fresh = rules.stream().filter(seen::add).toList();
                    return new Mistake(
                            mistake.what(),
                            mistake.on(),
                            Set.copyOf(fresh.isEmpty() ? rules.subList(0, 1) : fresh),
                            mistake.changes());
                })
                .toList();
    }

    private static String line(Mistake mistake, Set<String> red) {
        return mistake.what() + ": " + new TreeSet<>(red);
    }

    @Test
    void eachRuleIsBroken_byAMistakeOrADatabase() {
        Set<String> broken = Stream.concat(
                        MISTAKES.stream().flatMap(mistake -> mistake.rules().stream()),
                        Stream.of(BrokenXaTest.Fault.values()).flatMap(fault -> fault.rules().stream()))
                .collect(Collectors.toSet());
        assertThat(Stream.of(TwoPhaseContract.class, XaParticipantContract.class)
                        .flatMap(BrokenXaTest::testsOf)
                        .filter(method -> method.isAnnotationPresent(Test.class))
                        .map(method -> rule(method.getName())))
                .isNotEmpty()
                .allSatisfy(rule -> assertThat(broken).contains(rule));
    }

    /** As {@link #broken}; an unexpected result is checked again, because anything may be late on a busy machine. */
    private static Set<String> red(Mistake mistake, Set<String> rules) throws ClassNotFoundException {
        Set<String> red = broken(mistake, rules);
        Set<String> surprising = rules.stream()
                .filter(rule -> red.contains(rule) != mistake.rules().contains(rule))
                .collect(Collectors.toSet());
        if (!surprising.isEmpty()) {
            red.removeAll(surprising);
            red.addAll(broken(mistake, surprising));
        }
        return red;
    }

    /** The rules that fail with that mistake. */
    private static Set<String> broken(Mistake mistake, Set<String> rules) throws ClassNotFoundException {
        MutantLoader loader = new MutantLoader(mistake.changes);
        MethodSelector[] selectors = Stream.concat(
                        selected(loader, mistake.on(), TwoPhaseContract.class, rules),
                        selected(loader, H2XaParticipantTest.class, XaParticipantContract.class, rules))
                .toArray(MethodSelector[]::new);
        Events tests = EngineTestKit.engine("junit-jupiter")
                .selectors(selectors)
                .configurationParameter("junit.jupiter.execution.parallel.enabled", "true")
                .configurationParameter("junit.jupiter.execution.parallel.mode.default", "concurrent")
                .configurationParameter("junit.jupiter.execution.parallel.config.strategy", "fixed")
                .configurationParameter("junit.jupiter.execution.parallel.config.fixed.parallelism", "4")
                .execute()
                .testEvents();
        assertThat(tests.started().map(MistakesTest::rule))
                .as("rules that have run")
                .containsAll(rules);
        return tests.failed().stream()
                .peek(failed -> say(mistake, failed))
                .map(MistakesTest::rule)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Why a rule fails that should not. */
    private static void say(Mistake mistake, Event failed) {
        if (!mistake.rules().contains(rule(failed))) {
            failed.getPayload(TestExecutionResult.class)
                    .flatMap(TestExecutionResult::getThrowable)
                    .ifPresent(why ->
                            System.out.println("Mistake '" + mistake.what() + "', " + rule(failed) + ": " + why));
        }
    }

    private static Stream<MethodSelector> selected(
            MutantLoader loader, Class<?> test, Class<?> cases, Set<String> rules) throws ClassNotFoundException {
        Class<?> loaded = loader.loadClass(test.getName());
        return BrokenXaTest.testsOf(loader.loadClass(cases.getName()))
                .filter(method -> rules.contains(rule(method.getName())))
                .map(method -> selectMethod(loaded, method));
    }

    private static String rule(String method) {
        return method.replaceFirst("_.*", "");
    }

    private static String rule(Event failed) {
        return rule(((MethodSource) failed.getTestDescriptor().getSource().orElseThrow()).getMethodName());
    }

    /** With a MariaDB of its own, because mistakes leave branches prepared there. Surefire does not find this class. */
    static class OnMariaDb extends TwoPhaseContract {
        private static @Nullable MariaDbServer server;

        @BeforeAll
        static void startServer() {
            server = MariaDbServer.start();
        }

        @AfterAll
        static void stopServer() {
            if (server != null) {
                server.close();
            }
        }

        @Override
        XADataSource database() {
            MysqlXADataSource source = new MysqlXADataSource();
            source.setUrl(Objects.requireNonNull(server)
                    .createDatabase("mistake_" + UUID.randomUUID().toString().replace('-', '_')));
            return source;
        }

        @Override
        boolean refusesWrites() {
            return true;
        }

        @Override
        String sleep(XADataSource database) {
            return "SELECT SLEEP(10)";
        }
    }
}
