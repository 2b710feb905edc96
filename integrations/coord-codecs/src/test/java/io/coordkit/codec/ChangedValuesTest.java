package io.coordkit.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.coordkit.outbox.Message;
import io.coordkit.txn.Codec;
import io.coordkit.txn.internal.ExactReader;
import io.coordkit.txn.internal.PayloadChecks;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A value arrives as it was sent, or is rejected with its class and property. */
@SuppressWarnings({"NullAway", "UnusedVariable", "UnusedMethod", "JavaUtilDate", "JdkObsolete", "ArrayRecordComponent"
}) // as applications write them
class ChangedValuesTest {
    static class NoGetters {
        private long cents;

        long cents() {
            return cents;
        }
    }

    static class Bean {
        private String id;
        private long cents;

        public String getId() {
            return id;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Bean bean && Objects.equals(id, bean.id);
        }

        @Override
        public int hashCode() {
            return Objects.hashCode(id);
        }
    }

    static final class NoConstructor {
        private final long cents;

        private NoConstructor(long euros, long rest) {
            cents = 100 * euros + rest;
        }

        public long getCents() {
            return cents;
        }
    }

    record Tree(
            List<Tree> list,
            Map<String, Tree> map,
            Set<Bean> beans,
            NoGetters hidden,
            NoConstructor fixed,
            Map<String, Object> numbers,
            BigDecimal exact) {}

    /** Makes a random tree, and notes the faults that it has put in. */
    private static final class Trees {
        final Set<String> faults = new HashSet<>();
        private final Random random;

        Trees(int seed) {
            random = new Random(seed * 0x9e3779b97f4a7c15L);
        }

        private boolean plant(String fault) {
            boolean plants = random.nextInt(20) == 0;
            if (plants) {
                faults.add(fault);
            }
            return plants;
        }

        Tree next(int depth) {
            Bean bean = new Bean();
            bean.id = "s3cret" + random.nextInt();
            bean.cents = plant("'cents' of " + Bean.class.getName()) ? random.nextLong() : 0;
            Number number = plant("'numbers' of " + Tree.class.getName())
                    ? new BigDecimal(random.nextInt(1, 1000) + ".000000000000000001")
                    : List.<Number>of(
                                    random.nextLong(),
                                    random.nextGaussian(),
                                    (short) random.nextInt(),
                                    new BigInteger(90, random),
                                    BigDecimal.valueOf(random.nextInt(), 2))
                            .get(random.nextInt(5));
            return new Tree(
                    Stream.generate(() -> next(depth - 1))
                            .limit(random.nextInt(depth + 1))
                            .toList(),
                    depth > 0 && random.nextBoolean() ? Map.of("s3cret", next(depth - 1)) : Map.of(),
                    Set.of(bean),
                    plant("'cents' of " + NoGetters.class.getName()) ? noGetters(random.nextLong()) : null,
                    plant(NoConstructor.class.getName()) ? new NoConstructor(random.nextInt(), 1) : null,
                    Map.of("s3cret", number),
                    new BigDecimal(new BigInteger(100, random), random.nextInt(30)));
        }
    }

    private static NoGetters noGetters(long cents) {
        NoGetters value = new NoGetters();
        value.cents = cents;
        return value;
    }

    private static List<Object> data(Tree tree) {
        return List.of(
                Stream.concat(tree.list.stream(), tree.map.values().stream())
                        .map(ChangedValuesTest::data)
                        .toList(),
                tree.beans,
                new BigDecimal(tree.numbers.get("s3cret").toString()).stripTrailingZeros(),
                tree.exact);
    }

    @ParameterizedTest
    @EnumSource
    void aRandomValue_arrivesUnchanged_orIsRefusedForItsFault(Jackson jackson) throws IOException {
        Codec<Object> codec = jackson.codec(Tree.class);
        int arrived = 0;
        for (int seed = 0; seed < 500; seed++) {
            Trees trees = new Trees(seed);
            Tree tree = trees.next(2);
            if (trees.faults.isEmpty()) {
                Tree read = (Tree) PayloadChecks.readNew(codec, PayloadChecks.writeReadable(codec, tree));
                assertThat(data(read)).as("seed %d", seed).isEqualTo(data(tree));
                arrived++;
            } else {
                assertThatThrownBy(() -> PayloadChecks.writeReadable(codec, tree), "seed %d", seed)
                        .isInstanceOf(IllegalArgumentException.class)
                        .message()
                        .containsAnyOf(trees.faults.toArray(String[]::new))
                        .doesNotContain("s3cret");
            }
        }
        assertThat(arrived).isBetween(100, 400);
    }

    static class Discounted extends Bean {
        public int percent = 10;
    }

    static class Rounding {
        private BigDecimal amount = new BigDecimal("1.000000000000000001");

        public double getAmount() {
            return amount.doubleValue();
        }
    }

    record Holder(Bean bean, Object any, Timestamp time) {}

    @ParameterizedTest
    @EnumSource
    void otherLosses_areRefused(Jackson jackson) {
        Map.of(
                        "'percent'", new Holder(new Discounted(), null, null),
                        "'cents'", new Holder(null, List.of(noGetters(5)), null),
                        "'any'", new Holder(null, new Orders.Card(new Rounding().amount, Set.of()), null),
                        "'time'", new Holder(null, null, Timestamp.from(Instant.ofEpochSecond(1, 1))),
                        "'amount'", new Rounding())
                .forEach((property, value) -> assertThatThrownBy(
                                () -> jackson.codec(value.getClass()).write(value), property)
                        .hasMessageContaining(property));
    }

    record Price(
            long euros,
            double rate,
            float share,
            byte level,
            int[] parts,
            Map<String, Object> extras,
            NoGetters charge) {}

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'euros':19.99",
                "'rate':9007199254740993",
                "'rate':1e999",
                "'share':16777217",
                "'level':200",
                "'parts':[1,2.5]",
                "'extras':{'s3cret':1.000000000000000001}",
                "'charge':{}"
            })
    void whatAReleaseHasStored_staysReadable_butIsRefusedWhenItIsNew(String member) throws IOException {
        String property = member.endsWith("{}") ? "'cents'" : member.substring(0, member.indexOf(':'));
        for (Jackson jackson : Jackson.values()) {
            Codec<Object> codec = jackson.codec(Price.class);
            assertThat(codec.read(json(member))).isInstanceOf(Price.class);
            assertThatIOException()
                    .isThrownBy(() -> PayloadChecks.readNew(codec, json(member)))
                    .withMessageContainingAll("Price", property)
                    .withMessageNotContainingAny("s3cret", "1", "2")
                    .withNoCause();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'euros':19.0",
                "'euros':1e3",
                "'rate':0.10000000000000001",
                "'share':0.1",
                "'euros':19,'rate':0,'share':0,'level':0,'added':19.99",
                "'euros':0,'rate':0,'share':0,'level':0,'added':1e999999999",
                "'extras':{'a':{},'b':'1.50'}"
            })
    void anotherNotation_orAnUnknownProperty_isAccepted(String members) throws IOException {
        for (Jackson jackson : Jackson.values()) {
            assertThat(PayloadChecks.readNew(jackson.codec(Price.class), json(members)))
                    .isInstanceOf(Price.class);
        }
    }

    private static byte[] json(String members) {
        return JsonCodecsContract.bytes("{" + members.replace('\'', '"') + "}");
    }

    @ParameterizedTest
    @EnumSource
    void aSender_needNotReadItsOwnClass_butMustWriteAllData(Jackson jackson) {
        record Event(NoConstructor price, NoGetters charge) {}
        Codec<Object> codec = jackson.codec(Event.class);
        NoConstructor price = new NoConstructor(1, 5);
        assertThat(codec.write(new Event(price, null))).isEqualTo(json("'charge':null,'price':{'cents':105}"));
        assertThatIllegalArgumentException().isThrownBy(() -> codec.write(new Event(price, noGetters(5))));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> PayloadChecks.writeReadable(codec, new Event(price, null)))
                .withMessageContainingAll("NoConstructor", "'price'");
    }

    @ParameterizedTest
    @EnumSource
    void aFaultyType_warnsWhenItsCodecIsMade(Jackson jackson) {
        ByteArrayOutputStream logged = new ByteArrayOutputStream();
        PrintStream err = System.err;
        System.setErr(new PrintStream(logged, true, StandardCharsets.UTF_8));
        try {
            Stream.of(
                            Orders.Order.class,
                            SoundValuesTest.Mixed.class,
                            SoundValuesTest.Excluded.class,
                            SoundValuesTest.Code.class,
                            SoundValuesTest.Built.class,
                            SoundValuesTest.Node.class)
                    .forEach(jackson::newCodec);
            assertThat(logged.toString(StandardCharsets.UTF_8)).isEmpty();
            jackson.newCodec(Tree.class);
        } finally {
            System.setErr(err);
        }
        assertThat(logged.toString(StandardCharsets.UTF_8))
                .contains("WARN", "'cents' of " + NoGetters.class.getName(), "create " + NoConstructor.class.getName());
    }

    @ParameterizedTest
    @EnumSource
    void aMessage_isNotReadAsAnotherValue(Jackson jackson) {
        Message message = Message.of("1", "ledger", null, json("'euros':19.99"));
        assertThatIOException().isThrownBy(() -> message.read(jackson.codec(Price.class)));
    }

    @ParameterizedTest
    @EnumSource
    void theBytesOfAnotherClass_areRecognised(Jackson jackson) throws IOException {
        ExactReader<?> reader = (ExactReader<?>) jackson.codec(Price.class);
        assertThat(reader.hasAllProperties(json("'euros':15,'extras':{'a':1.50}")))
                .isTrue();
        assertThat(reader.hasAllProperties(json("'cents':1500"))).isFalse();
    }

    record Entity(
            @JsonIgnoreProperties({"hibernateLazyInitializer", "handler"})
            NoGetters price,

            java.util.Date day) {}

    static final class WriteOnly {
        private final long cents;

        WriteOnly(long euros, long rest) {
            cents = 100 * euros + rest;
        }

        long cents() {
            return cents;
        }

        public boolean isValid() {
            return true;
        }
    }

    @ParameterizedTest
    @EnumSource
    void habitsOfEntities_neitherHideALossNorCountAsOne(Jackson jackson) throws IOException {
        Codec<Object> entities = jackson.codec(Entity.class);
        Entity loaded = new Entity(null, new java.sql.Date(0));

        assertThat(((Entity) entities.read(entities.write(loaded))).day()).hasSameTimeAs(loaded.day());
        assertThatThrownBy(() -> entities.write(new Entity(noGetters(4200), null)))
                .hasMessageContaining("'cents'");
        assertThatThrownBy(() -> jackson.codec(WriteOnly.class).write(new WriteOnly(42, 0)))
                .hasMessageContaining("'cents'");
    }
}
