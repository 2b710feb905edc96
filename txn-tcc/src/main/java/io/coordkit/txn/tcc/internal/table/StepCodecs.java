package io.coordkit.txn.tcc.internal.table;

import io.coordkit.internal.logging.Runbook;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Payload;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.core.internal.participant.SettledResults;
import io.coordkit.txn.internal.PayloadChecks;
import io.coordkit.txn.internal.PayloadSize;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply.Code;
import io.coordkit.txn.spi.Operation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts the requests and results of one participant. If a try cannot be converted, it is refused, because every
 * repetition would fail again. A confirm or cancel fails, and is retried.
 *
 * @param results empty if the try returns no result
 */
public record StepCodecs<Q, R>(Codec<Q> requests, Optional<Codec<R>> results) {
    private static final Logger log = LoggerFactory.getLogger(StepCodecs.class);

    public static <Q, R> StepCodecs<Q, R> of(ParticipantType<Q, R> type) {
        return new StepCodecs<>(type.request(), type.result());
    }

    public boolean hasResults() {
        return results.isPresent();
    }

    public SettledResults settledResults() {
        return new SettledResults(results);
    }

    /** Says why the result that an operator has stored cannot be used; empty if it can. */
    public Optional<String> refusal(Optional<Payload> settled) {
        return settledResults().refusal(settled.map(Payload::toByteArray).orElse(null));
    }

    public Q request(BranchCall call) {
        try {
            byte[] bytes = call.payload().toByteArray();
            return call.operation() == Operation.TRY ? PayloadChecks.readNew(requests, bytes) : requests.read(bytes);
        } catch (IOException e) {
            if (call.operation() == Operation.TRY) {
                throw new RefusedException(
                        Code.UNSUPPORTED, call + " has a payload that cannot be read: " + e.getMessage());
            }
            throw new UncheckedIOException(call + " has a payload that cannot be read", e);
        }
    }

    /** Returns the bytes of what a try has returned; empty if the participant has no results. */
    public Optional<Payload> write(BranchCall call, @Nullable R result) {
        try {
            return results.map(codec -> {
                if (result == null) {
                    throw new IllegalArgumentException("the try returned null");
                }
                return PayloadSize.result(PayloadChecks.writeReadable(codec, result));
            });
        } catch (RuntimeException e) {
            String reason = call + " is refused, because its result cannot be stored: " + e.getMessage();
            log.error("{}. Correct the try or its codec. {}", reason, Runbook.APPLICATION_CODE.see(), e);
            throw new RefusedException(Code.UNSUPPORTED, reason);
        }
    }

    /** Returns the stored result for a confirm or a cancel; null if there is none. */
    @Nullable
    public R read(BranchCall call, Optional<Payload> stored) {
        try {
            return results.isEmpty() || stored.isEmpty()
                    ? null
                    : results.get().read(stored.get().toByteArray());
        } catch (IOException e) {
            throw new UncheckedIOException(call + ": the stored result of its try cannot be read", e);
        }
    }
}
