package io.coordkit.txn.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.CoordException.Kind;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.TxnOrigin;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class NamedLogsTest {
    private static final InquiryReply CONFIRM = new InquiryReply.Confirm(1);
    private static final InquiryEndpoint OWN = inquiry -> CompletableFuture.completedStage(CONFIRM);
    private static final InquiryEndpoint FOREIGN = failing(Kind.NOT_CONFIGURED);
    private static final InquiryEndpoint DOWN = failing(Kind.UNREACHABLE);

    private static InquiryEndpoint failing(Kind kind) {
        return inquiry -> CompletableFuture.failedStage(new TxnException(kind, kind.name(), null));
    }

    private static TxnOrigin origin(String home, String coordinator) {
        return new TxnOrigin(home, coordinator, 1, Instant.EPOCH);
    }

    private static CompletableFuture<InquiryReply> ask(Map<String, InquiryEndpoint> logs) {
        TxnOrigin origin = origin("default", "c/1#mark");
        return NamedLogs.find(logs, origin)
                .orElseThrow()
                .ask(new Inquiry("g", "1", origin))
                .toCompletableFuture();
    }

    @Test
    void otherLogs_areNotAsked_withoutAMark_orAboutANamedLog() {
        assertThat(NamedLogs.find(Map.of("shop", OWN), origin("default", "c/1")))
                .isEmpty();
        assertThat(NamedLogs.find(Map.of("shop", OWN), origin("billing", "c/1#mark")))
                .isEmpty();
    }

    @Test
    void silentAndFailingLogs_doNotDelayTheAnswer() {
        assertThat(ask(Map.of("a", inquiry -> new CompletableFuture<>(), "b", FOREIGN, "c", DOWN, "shop", OWN)))
                .isCompletedWithValue(CONFIRM);
    }

    @Test
    void aLogThatIsStillUnnamed_isPassedOver_onlyIfItRefusesTheMark() {
        assertThat(ask(Map.of("default", FOREIGN, "shop", OWN))).isCompletedWithValue(CONFIRM);
        assertThat(ask(Map.of("default", DOWN, "shop", OWN))).isCompletedExceptionally();
    }

    @Test
    void theOwnLog_answersForItsEarlierWork_besideAnotherServiceWithoutAName() {
        Map<String, InquiryEndpoint> logs = new HashMap<>(Map.of("default", DOWN));
        NamedLogs.addOwn(logs, "shop", OWN);
        assertThat(ask(logs)).isCompletedWithValue(CONFIRM);

        TxnOrigin unmarked = origin("default", "c/1");
        assertThat(NamedLogs.find(logs, unmarked).orElseThrow().ask(new Inquiry("g", "1", unmarked)))
                .isCompletedExceptionally();
    }

    @Test
    void withoutAnyAnswer_theFailureHasEachCause() {
        assertThatThrownBy(() -> ask(Map.of("billing", FOREIGN, "shop", DOWN)).getNow(CONFIRM))
                .hasMessageContaining("billing=NOT_CONFIGURED, shop=UNREACHABLE");
    }

    @Test
    void aRemoteParticipant_learnsWhyItsMarkIsRejected_butNoMessageOfAnOutage() {
        assertThat(toldToCaller(Map.of("billing", FOREIGN, "shop", FOREIGN))).contains("billing=NOT_CONFIGURED");
        assertThat(toldToCaller(Map.of("billing", FOREIGN, "shop", DOWN)))
                .startsWith("The transaction log failed with TxnException;");
    }

    private static String toldToCaller(Map<String, InquiryEndpoint> logs) {
        return ask(logs)
                .handle((reply, failure) -> ServerFailures.forOutcomeQuery(failure))
                .join();
    }
}
