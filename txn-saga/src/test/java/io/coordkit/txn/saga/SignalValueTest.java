package io.coordkit.txn.saga;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.coordkit.codec.JacksonCodecs;
import io.coordkit.saga.SagaSignal;
import io.coordkit.txn.Codec;
import io.coordkit.txn.saga.SignalValue.Match;
import java.math.BigDecimal;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

/** A payment counts as different, and is refunded, only if it surely is another one. */
class SignalValueTest {
    record Payment(String id, long number, OffsetDateTime at) {}

    /** This mapper writes a time with its offset, and reads it in UTC. */
    private static final Codec<Payment> JSON = JacksonCodecs.of(new JsonMapper(), Payment.class);

    private static final Payment SENT = new Payment("a", 1, OffsetDateTime.parse("2030-06-01T10:00:00+02:00"));

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # the stored value                                        | by id     | by number | as a whole
            {"id":"a","number":1,"at":"2030-06-01T10:00:00+02:00"}    | SAME      | SAME      | SAME
            {"id":"a","number":1,"at":"2030-06-01T10:05:00+02:00"}    | SAME      | SAME      | DIFFERENT
            {"id":"b","number":2,"at":"2030-06-01T10:00:00+02:00"}    | DIFFERENT | DIFFERENT | DIFFERENT
            {"id":"a","number":1}                                     | SAME      | SAME      | UNKNOWN
            {"id":"b","number":2,"time":"2030-06-01T10:00:00+02:00"}  | DIFFERENT | DIFFERENT | UNKNOWN
            {"key":"a","no":1,"at":"2030-06-01T10:00:00+02:00"}       | UNKNOWN   | UNKNOWN   | UNKNOWN
            {"id":"b","number":2.5,"at":"2030-06-01T10:00:00+02:00"}  | UNKNOWN   | UNKNOWN   | UNKNOWN
            pay-1                                                     | UNKNOWN   | UNKNOWN   | UNKNOWN
            """)
    void compare(String stored, Match byId, Match byNumber, Match asAWhole) {
        assertThat(match(SagaSignal.named("paid", JSON, Payment::id), stored)).isEqualTo(byId);
        assertThat(match(SagaSignal.named("paid", JSON, Payment::number), stored))
                .isEqualTo(byNumber);
        assertThat(match(SagaSignal.named("paid", JSON), stored)).isEqualTo(asAWhole);
    }

    private static Match match(SagaSignal<Payment> signal, String stored) {
        return new SignalValue<>(signal, SENT).compare(JSON, stored.getBytes(UTF_8));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"euros":19.9,"at":"2030-06-01T08:00:00Z"}       | SAME
            {"euros":19.90,"at":1906531200.000000000}        | SAME
            {"euros":19.91,"at":"2030-06-01T08:00:00Z"}      | DIFFERENT
            {"euros":19.90,"at":"2030-06-01T10:00:00Z"}      | DIFFERENT
            """)
    void withoutAnIdentity_timesAreComparedByInstant_andNumbersByValue(String stored, Match expected) {
        record Booking(BigDecimal euros, ZonedDateTime at) {}
        Booking sent = new Booking(new BigDecimal("19.90"), SENT.at().atZoneSameInstant(ZoneId.of("Europe/Berlin")));
        for (Codec<Booking> codec :
                List.of(JacksonCodecs.of(Booking.class), JacksonCodecs.of(new JsonMapper(), Booking.class))) {
            assertThat(new SignalValue<>(SagaSignal.named("paid", codec), sent).compare(codec, stored.getBytes(UTF_8)))
                    .isEqualTo(expected);
        }
    }

    @Test
    void anIdentityThatIsNullOrHasNoEquals_isRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new SignalValue<>(SagaSignal.named("paid", JSON, payment -> null), SENT))
                .withMessageContaining("no usable identity");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new SignalValue<>(SagaSignal.named("paid", JSON, payment -> new Object()), SENT))
                .withMessageContaining("no usable identity");
    }
}
