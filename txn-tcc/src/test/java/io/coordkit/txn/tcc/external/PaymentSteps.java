package io.coordkit.txn.tcc.external;

import io.coordkit.saga.KeyGuarantee;
import io.coordkit.testkit.txn.PaymentService;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.GuardedParticipantBuilder;
import io.coordkit.txn.tcc.OutsideCall;
import io.coordkit.txn.tcc.OutsideSteps;
import java.time.Duration;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** The three calls to the payment service of the test kit. */
public record PaymentSteps(PaymentService service) implements OutsideSteps<String, String> {
    public static final ParticipantType<String, String> TYPE =
            ParticipantType.of("payments", Codec.text(), Codec.text());

    public static KeyGuarantee guarantee(boolean remembersCancels, Duration memory) {
        return remembersCancels ? KeyGuarantee.remembersCancels(memory) : KeyGuarantee.repeatsAnswers(memory);
    }

    public static GuardedParticipantBuilder<String> participant(
            DataSource database, PaymentService service, Duration memory) {
        return GuardedParticipant.outside(
                database, TYPE, new PaymentSteps(service), guarantee(service.remembersCancels(), memory));
    }

    @Override
    public String onTry(OutsideCall call, String order) throws Exception {
        return service.authorise(call.key(), order);
    }

    @Override
    public void onConfirm(OutsideCall call, String order, @Nullable String id) throws Exception {
        service.capture(call.key(), id);
    }

    @Override
    public void onCancel(OutsideCall call, String order, @Nullable String id) throws Exception {
        service.cancel(call.key(), call.tryKey(), id);
    }
}
