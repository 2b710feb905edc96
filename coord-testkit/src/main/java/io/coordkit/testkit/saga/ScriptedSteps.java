package io.coordkit.testkit.saga;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.saga.KeyGuarantee;
import io.coordkit.saga.SagaContext;
import io.coordkit.saga.SagaSignal;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.spi.SagaCall;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Payload;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.TryReply;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * Steps that record their calls, and behave as a test tells them. The action of step {@code a} is the call {@code a},
 * and returns {@code A}. Its compensation is the call {@code undo a}. This object is also the participant of the remote
 * steps. Thread-safe.
 */
final class ScriptedSteps implements SagaEndpoint {
    /** The call by which the participant learns that runs have ended. It is not listed in {@link #calls}. */
    static final String FORGET = "forget";

    private static final Duration MEMORY = Duration.ofDays(1);

    /** The kinds of steps. The last two are calls to external services. */
    enum Kind {
        LOCAL,
        REMOTE,
        REPEATS_ANSWERS,
        REMEMBERS_CANCELS
    }

    /** All calls that have begun, in their order. */
    final List<String> calls = new CopyOnWriteArrayList<>();

    /** The result that each compensation of a local, external or signal step has got, by the name of the step. */
    final Map<String, String> undone = new ConcurrentHashMap<>();

    final List<SagaCall> remoteActions = new CopyOnWriteArrayList<>();
    final List<String> runsToForget = new CopyOnWriteArrayList<>();
    final ParticipantType<String, String> participant;

    private final Map<String, IntConsumer> scripts = new ConcurrentHashMap<>();
    private final String effects;

    /** @param effects the table in which local steps insert the names of their calls */
    ScriptedSteps(String participant, String effects) {
        this.participant = ParticipantType.of(participant, Codec.text(), Codec.text());
        this.effects = effects;
    }

    SagaStep<String, String> local(String name) {
        return of(Kind.LOCAL, name);
    }

    SagaStep<String, String> of(Kind kind, String name) {
        return switch (kind) {
            case LOCAL ->
                SagaStep.local(
                        name,
                        Codec.text(),
                        (step, input) -> {
                            write(step.connection(), step.sagaId(), name);
                            return call(name);
                        },
                        (step, input, result) -> {
                            write(step.connection(), step.sagaId(), "undo " + name);
                            undo(name, result);
                        });
            case REMOTE -> SagaStep.remote(name, participant, (SagaContext step, String input) -> input);
            case REPEATS_ANSWERS -> outside(name, KeyGuarantee.repeatsAnswers(MEMORY));
            case REMEMBERS_CANCELS -> outside(name, KeyGuarantee.remembersCancels(MEMORY));
        };
    }

    SagaStep<String, String> outside(String name, KeyGuarantee guarantee) {
        return SagaStep.outside(
                name,
                guarantee,
                Codec.text(),
                (step, input) -> call(name),
                (step, input, result) -> undo(name, result));
    }

    static SagaSignal<String> signal(String name) {
        return SagaSignal.named(name, Codec.text());
    }

    /** Returns a step that waits for a signal. Its only call is its compensation. */
    SagaStep<String, String> waitFor(String name, Duration timeout) {
        return SagaStep.signal(signal(name), timeout, (step, input, value) -> {
            write(step.connection(), step.sagaId(), "undo " + name);
            undo(name, value);
        });
    }

    /** Sets what a call does. The script gets the number of the attempt, from 1. */
    void on(String call, IntConsumer script) {
        scripts.put(call, script);
    }

    /** Lets the first attempts of a call run these scripts. Later attempts succeed. */
    void first(String call, Runnable... attempts) {
        on(call, attempt -> {
            if (attempt <= attempts.length) {
                attempts[attempt - 1].run();
            }
        });
    }

    static void fail() {
        throw new IllegalStateException("The step fails, as the test has asked");
    }

    @SuppressWarnings("DoNotCallSuggester") // Scripts call this method in order to throw.
    static void refuse() {
        throw new RefusedException("sold-out", "Nothing is left");
    }

    /**
     * Returns the calls in their order, each with its retries as one entry. In awkward surroundings, a local step may
     * run again at any time: after a serialization failure, or if its connection was read-only.
     */
    List<String> order() {
        List<String> all = List.copyOf(calls);
        return IntStream.range(0, all.size())
                .filter(index -> index == 0 || !all.get(index).equals(all.get(index - 1)))
                .mapToObj(all::get)
                .toList();
    }

    int count(String call) {
        return Collections.frequency(calls, call);
    }

    /** Records a call, runs its script, and returns its result. */
    String call(String call) {
        calls.add(call);
        scripts.getOrDefault(call, attempt -> {}).accept(count(call));
        return call.toUpperCase(Locale.ROOT);
    }

    private void undo(String name, String result) {
        undone.put(name, String.valueOf(result));
        call("undo " + name);
    }

    void write(Connection connection, String saga, String effect) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO " + effects + " VALUES (?, ?)")) {
            insert.setString(1, saga);
            insert.setString(2, effect);
            insert.executeUpdate();
        }
    }

    @Override
    public CompletionStage<TryReply> act(SagaCall call) {
        remoteActions.add(call);
        try {
            return CompletableFuture.completedFuture(
                    TryReply.done(Payload.of(call(call.step()).getBytes(UTF_8))));
        } catch (RefusedException e) {
            return CompletableFuture.completedFuture(TryReply.of(e.toReply()));
        } catch (IllegalStateException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public CompletionStage<BranchReply> compensate(SagaCall call) {
        return answer(() -> call("undo " + call.step()));
    }

    @Override
    public CompletionStage<BranchReply> forget(String name, List<String> runs) {
        runsToForget.addAll(runs);
        return answer(() -> scripts.getOrDefault(FORGET, attempt -> {}).accept(runsToForget.size()));
    }

    private static CompletionStage<BranchReply> answer(Runnable script) {
        try {
            script.run();
            return CompletableFuture.completedFuture(new BranchReply.Done());
        } catch (RefusedException e) {
            return CompletableFuture.completedFuture(e.toReply());
        } catch (IllegalStateException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
