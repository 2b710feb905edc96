package io.coordkit.outbox.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.internal.logging.LogContext;
import io.coordkit.outbox.AsyncDestination;
import io.coordkit.outbox.Destination;
import io.coordkit.outbox.Message;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The failure of an attached stage fails the delivery, unless the application has handled it. */
class AttachedStagesTest {
    private static final Message MESSAGE = Message.of("m", "mail", null, new byte[0]);
    private static final String FAILURE = "no room";
    private static final AsyncDestination DOWN =
            any -> AttachedStages.attach(CompletableFuture.failedStage(new IOException(FAILURE)));

    @SuppressWarnings("FutureReturnValueIgnored") // the mistake that is tested
    static Stream<Destination> dropping() {
        return Stream.of(
                DOWN::send,
                message -> DOWN.send(Message.of("other", "mail", "key", new byte[0])),
                message -> DOWN.send(message).toCompletableFuture(),
                message -> DOWN.send(message).thenRun(() -> {}).whenComplete((result, failure) -> {}));
    }

    @ParameterizedTest
    @MethodSource("dropping")
    void droppedStage_failsTheDelivery_alsoAtAServer(Destination destination) {
        assertThatThrownBy(() -> AttachedStages.deliver(destination, MESSAGE)).hasMessage(FAILURE);
        CompletionStage<Message> served =
                new ServedDestinations(Map.of("mail", destination)).deliver(MESSAGE, new LogContext("m", ""));
        assertThatThrownBy(served.toCompletableFuture()::join).hasRootCauseMessage(FAILURE);
    }

    static Stream<Destination> handling() {
        return Stream.of(
                message -> assertThatThrownBy(() -> DOWN.deliver(message)).hasMessage(FAILURE),
                message -> assertThatThrownBy(DOWN.send(message).toCompletableFuture()::join)
                        .hasRootCauseMessage(FAILURE),
                message -> DOWN.send(message).handle((result, failure) -> true));
    }

    @ParameterizedTest
    @MethodSource("handling")
    void handledFailure_doesNotFailTheDelivery(Destination destination) {
        assertThatCode(() -> AttachedStages.deliver(destination, MESSAGE)).doesNotThrowAnyException();
    }

    @Test
    void returnedStage_answersOnlyForTheStagesThatWereUsed() throws Exception {
        AsyncDestination dropping = message -> {
            DOWN.send(message);
            return CompletableFuture.completedStage(true);
        };
        AsyncDestination handling =
                message -> CompletableFuture.allOf(DOWN.send(message).toCompletableFuture())
                        .handle((result, failure) -> true);

        assertThat(AttachedStages.send(dropping, MESSAGE)).isCompletedExceptionally();
        assertThat(AttachedStages.send(handling, MESSAGE)).isCompleted();
    }
}
