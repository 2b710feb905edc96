package io.coordkit.testkit.txn;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import io.coordkit.txn.spi.TxnOrigin;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** The method that the test of a parent overrides, and what all rules share. Part of {@link ChainContract}. */
abstract class ChainFixture {
    private static final Duration MAX_WAIT = Duration.ofSeconds(60);

    final String gid = "chain-" + UUID.randomUUID();
    final ScriptedParticipant child = new ScriptedParticipant();

    /** The tries that the child has got. */
    final List<BranchCall> tries = new CopyOnWriteArrayList<>();

    /** The body of the parent's try. Its argument calls the child, and returns the child's result. */
    volatile Consumer<UnaryOperator<String>> body = callChild -> {
        var _ = callChild.apply("book");
    };

    /** The root's answer to outcome queries. */
    volatile InquiryReply decision = new InquiryReply.Undecided();

    private final Instant deadline = InstantSource.system().instant().plus(Duration.ofHours(1));
    private @Nullable Parent parent;

    /**
     * A running parent.
     *
     * @param calls takes the calls of the root; closing it stops the parent
     * @param inquiries answers the outcome queries of children
     */
    public record Parent(BranchEndpoint calls, InquiryEndpoint inquiries) {}

    /**
     * Opens a participant named {@code parent}, whose try runs the given body. It may call the participant {@code child},
     * whose request and result are texts in UTF-8. The parent's own confirm and cancel do nothing.
     *
     * @param root answers for the log {@code home}. The parent must ask when a reservation is about one second old
     */
    protected abstract Parent openParent(
            Consumer<UnaryOperator<String>> onTry, BranchEndpoint child, InquiryEndpoint root);

    @BeforeEach
    final void open() {
        BranchEndpoint recording = new BranchEndpoint() {
            @Override
            public CompletionStage<BranchReply> call(BranchCall call) {
                return child.call(call);
            }

            @Override
            public CompletionStage<TryReply> tryForResult(BranchCall call) {
                tries.add(call);
                return child.tryForResult(call);
            }
        };
        parent = openParent(
                callChild -> body.accept(callChild), recording, _ -> CompletableFuture.completedStage(decision));
    }

    @AfterEach
    final void close() {
        requireNonNull(parent).calls().close();
    }

    final BranchReply send(Operation operation) throws Exception {
        TxnOrigin origin = new TxnOrigin("home", "coordinator/1#ab12", 1, deadline);
        BranchCall call = new BranchCall(gid, "1", "parent", operation, 1, origin, Payload.of(new byte[0]), "");
        return requireNonNull(parent)
                .calls()
                .call(call)
                .toCompletableFuture()
                .get(MAX_WAIT.toSeconds(), TimeUnit.SECONDS);
    }

    final void succeed(Operation operation) throws Exception {
        assertThat(send(operation)).isEqualTo(new BranchReply.Done());
    }

    final void getNoAnswer(Operation operation) {
        assertThatThrownBy(() -> send(operation)).isInstanceOf(ExecutionException.class);
    }

    /** Runs a try that calls the child with this request, and then fails. */
    final void rollBackAfterCalling(String request) {
        Consumer<UnaryOperator<String>> usual = body;
        body = callChild -> {
            throw new IllegalStateException("The try fails after it got " + callChild.apply(request));
        };
        getNoAnswer(Operation.TRY);
        body = usual;
    }

    /** Lets the child get no confirm and no cancel. */
    final void loseEnds() {
        child.script(call -> call.operation() == Operation.TRY ? Optional.empty() : ScriptedParticipant.noAnswer());
    }

    /** Asks the parent as the child of that try would. */
    final InquiryReply ask(BranchCall tried) throws Exception {
        Inquiry inquiry = new Inquiry(gid, tried.branch(), tried.origin())
                .about(tried.participant(), tried.payload().sha256());
        return requireNonNull(parent)
                .inquiries()
                .ask(inquiry)
                .toCompletableFuture()
                .get(MAX_WAIT.toSeconds(), TimeUnit.SECONDS);
    }
}
