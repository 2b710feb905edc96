package io.coordkit.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.coordkit.txn.Codec;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.TimeZone;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.json.JsonMapper;

/** With a mapper like that of Spring Boot, a time keeps its zone, or a warning names the loss. */
class TimeZonesTest {
    private static final ZonedDateTime EVENING = ZonedDateTime.parse("2030-06-10T18:00-07:00[America/Los_Angeles]");

    private static final String SENT = "2030-06-10T18:00:00-07:00";

    record Visit(ZonedDateTime at) {}

    record LocalVisit(
            @JsonFormat(without = JsonFormat.Feature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
            ZonedDateTime at) {}

    record Note(String at) {}

    record Payment(OffsetDateTime paidAt) {}

    private static <T> Codec<T> withOwnMapper(Jackson jackson, Class<T> type) {
        return jackson == Jackson.TWO
                ? Jackson2Codecs.of(mapperOfJackson2(), type)
                : JacksonCodecs.of(new JsonMapper(), type);
    }

    private static ObjectMapper mapperOfJackson2() {
        return new ObjectMapper().findAndRegisterModules().disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS);
    }

    @ParameterizedTest
    @EnumSource
    void aZonedTime_keepsItsBytesAndItsHour(Jackson jackson) throws IOException {
        Codec<Visit> codec = withOwnMapper(jackson, Visit.class);

        byte[] bytes = codec.write(new Visit(EVENING));

        assertThat(bytes).asString(UTF_8).isEqualTo("{\"at\":\"2030-06-10T18:00:00-07:00\"}");
        assertThat(codec.read(bytes).at().toOffsetDateTime()).hasToString("2030-06-10T18:00-07:00");
    }

    @ParameterizedTest
    @EnumSource
    void aLostZone_isNamedOnce(Jackson jackson) {
        Codec<Visit> visits = withOwnMapper(jackson, Visit.class);
        Codec<Payment> payments = withOwnMapper(jackson, Payment.class);

        assertThat(logOf(() -> {
                    jackson.newCodec(Visit.class).write(new Visit(EVENING));
                    visits.write(new Visit(EVENING.withFixedOffsetZone()));
                    visits.write(new Visit(EVENING.withZoneSameInstant(ZoneId.of("UTC"))));
                }))
                .isEmpty();
        assertThat(logOf(() -> {
                    visits.write(new Visit(EVENING));
                    visits.write(new Visit(EVENING));
                    payments.write(new Payment(EVENING.toOffsetDateTime()));
                }))
                .containsOnlyOnce("property 'at'")
                .contains("WARN", "not its time zone", "property 'paidAt'");
    }

    @ParameterizedTest
    @EnumSource
    void anOffsetThatTheMapperWouldConvert_isNamedOnce(Jackson jackson) {
        Codec<Visit> visits = withOwnMapper(jackson, Visit.class);

        assertThat(logOf(() -> {
                    read(visits, "2030-06-11T01:00:00Z");
                    read(visits, "2030-06-11T01:00:00+00:00");
                    read(jackson.newCodec(Visit.class), SENT);
                    read(withOwnMapper(jackson, LocalVisit.class), SENT);
                    read(withOwnMapper(jackson, Note.class), SENT);
                }))
                .isEmpty();
        assertThat(logOf(() -> {
                    read(visits, SENT);
                    read(visits, SENT);
                }))
                .containsOnlyOnce("WARN")
                .contains("Visit", "UTC", "withMapperTimeZone")
                .doesNotContain("2030");
    }

    @ParameterizedTest
    @EnumSource
    void withTheMappersTimeZone_aTimeArrivesInUtc_fromTheSameBytes(Jackson jackson) {
        Codec<Visit> codec = jackson == Jackson.TWO
                ? Jackson2Codecs.of(Jackson2Codecs.withMapperTimeZone(mapperOfJackson2()), Visit.class)
                : JacksonCodecs.of(JacksonCodecs.withMapperTimeZone(new JsonMapper()), Visit.class);

        assertThat(logOf(() ->
                        assertThat(read(codec, SENT).at().toOffsetDateTime()).hasToString("2030-06-11T01:00Z")))
                .isEmpty();
        assertThat(codec.write(new Visit(EVENING))).asString(UTF_8).contains(SENT);
    }

    private static <T> T read(Codec<T> codec, String time) {
        try {
            return codec.read(("{\"at\":\"" + time + "\"}").getBytes(UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aMapperWithAZoneOfItsOwn_stillReadsInThatZone() throws IOException {
        TimeZone berlin = TimeZone.getTimeZone("Europe/Berlin");
        Codec<Visit> two = Jackson2Codecs.of(mapperOfJackson2().setTimeZone(berlin), Visit.class);
        Codec<Visit> three =
                JacksonCodecs.of(JsonMapper.builder().defaultTimeZone(berlin).build(), Visit.class);

        assertThat(two.read(two.write(new Visit(EVENING))).at().getZone()).isEqualTo(berlin.toZoneId());
        assertThat(three.read(three.write(new Visit(EVENING))).at().getZone()).isEqualTo(berlin.toZoneId());
    }

    @Test
    void theApplicationsMapper_staysUnchanged() throws IOException {
        ObjectMapper two = mapperOfJackson2();
        JsonMapper three = new JsonMapper();
        Jackson2Codecs.of(two, Visit.class);
        byte[] bytes = JacksonCodecs.of(three, Visit.class).write(new Visit(EVENING));

        assertThat(two.readValue(bytes, Visit.class).at().getHour()).isOne();
        assertThat(three.readValue(bytes, Visit.class).at().getHour()).isOne();
    }

    private static String logOf(Runnable work) {
        ByteArrayOutputStream logged = new ByteArrayOutputStream();
        PrintStream err = System.err;
        System.setErr(new PrintStream(logged, true, UTF_8));
        try {
            work.run();
        } finally {
            System.setErr(err);
        }
        return logged.toString(UTF_8);
    }
}
