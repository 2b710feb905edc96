package examples.manual;

import io.coordkit.Coordkit;
import io.coordkit.saga.KeyGuarantee;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.tcc.OutsideCall;
import io.coordkit.txn.tcc.OutsideSteps;
import java.io.IOException;
import java.time.Duration;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** The Java of docs/guides/outside-calls.md. */
final class OutsideExample {
    private final Provider provider;

    OutsideExample(Provider provider) {
        this.provider = provider;
    }

    record Charge(long cents) {}

    record Authorisation(String id, boolean isDeclined) {}

    interface Provider {
        Authorisation authorise(String key, Charge charge) throws IOException;

        void capture(String key, @Nullable String id) throws IOException;

        void cancel(String key, @Nullable String id) throws IOException;
    }

    class Payments implements OutsideSteps<Charge, String> {
        @Override
        public String onTry(OutsideCall call, Charge charge) throws IOException {
            Authorisation answer = provider.authorise(call.key(), charge);
            if (answer.isDeclined()) {
                throw new RefusedException("declined", "The card was declined");
            }
            return answer.id();
        }

        @Override
        public void onConfirm(OutsideCall call, Charge charge, @Nullable String id) throws IOException {
            provider.capture(call.key(), id);
        }

        @Override
        public void onCancel(OutsideCall call, Charge charge, @Nullable String id) throws IOException {
            provider.cancel(call.key(), id);
        }
    }

    Coordkit open(DataSource dataSource, ParticipantType<Charge, String> type) {
        KeyGuarantee guarantee = KeyGuarantee.repeatsAnswers(Duration.ofHours(23));
        Coordkit kit = Coordkit.on(dataSource)
                .participant(type, new Payments().withGuarantee(guarantee))
                .open();
        return kit;
    }
}
