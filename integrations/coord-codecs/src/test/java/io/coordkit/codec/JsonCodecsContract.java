package io.coordkit.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonRawValue;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.coordkit.codec.Orders.Item;
import io.coordkit.codec.Orders.Order;
import io.coordkit.txn.Codec;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the codecs of both versions of Jackson promise. */
abstract class JsonCodecsContract {
    abstract Codec<Object> codec(Type type);

    /** The codec of the other version of Jackson. */
    abstract Codec<Object> other(Type type);

    static byte[] bytes(String json) {
        return json.getBytes(UTF_8);
    }

    static <T> String json(Codec<T> codec, T value) {
        return new String(codec.write(value), UTF_8);
    }

    @Test
    void equalValues_giveEqualBytes_whichBothVersionsRead() throws IOException {
        Codec<Object> codec = codec(Order.class);
        Codec<Object> other = other(Order.class);
        for (int seed = 0; seed < 200; seed++) {
            Order order = new Orders(seed, 1).next();
            Order shuffled = new Orders(seed, 2).next();
            assertThat(shuffled).isEqualTo(order);

            byte[] bytes = codec.write(order);

            assertThat(json(codec, shuffled)).as("seed %d", seed).isEqualTo(new String(bytes, UTF_8));
            assertThat(codec.read(bytes)).as("seed %d", seed).isEqualTo(order);
            assertThat(other.read(bytes)).as("seed %d", seed).isEqualTo(order);
        }
    }

    record Stored(double weight, Object tags, List<Integer> counts, Item item) {}

    /** Other bytes would make a participant refuse a try that is retried across an upgrade. */
    @Test
    void theBytes_stayTheSameInEveryReleaseAndJvm() {
        Stored value = new Stored(
                Double.parseDouble("2e23"), new LinkedHashSet<>(List.of("b", "a")), List.of(2, 1), new Item("ü\"", 3));

        assertThat(json(codec(Stored.class), value))
                .isEqualTo("{\"counts\":[2,1],\"item\":{\"count\":3,\"sku\":\"ü\\\"\"},\"tags\":[\"a\",\"b\"],"
                        + "\"weight\":2.0E23}");
    }

    static final class Basket {
        private final List<String> skus = new ArrayList<>();

        public List<String> getSkus() {
            return skus;
        }
    }

    @Test
    void aClassWithOnlyAGetter_isFilled() throws IOException {
        Basket basket = (Basket) codec(Basket.class).read(bytes("{\"skus\":[\"a\"]}"));

        assertThat(basket.getSkus()).containsExactly("a");
    }

    @Test
    void unknownAndMissingProperties_areTolerated() throws IOException {
        assertThat(codec(Item.class).read(bytes("{\"sku\":\"a\",\"added\":{\"x\":[\"y\"]}}")))
                .isEqualTo(new Item("a", 0));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                " ",
                "null",
                " null\n",
                "s3cret",
                "\"s3cret\"",
                "{\"sku\":\"s3cret\"",
                "{\"count\":\"s3cret\"}",
                "{\"sku\":\"a\"} s3cret",
                "{\"sku\":\"a\"}{}",
                "null s3cret"
            })
    void badJson_isRefusedWithoutItsText(String json) {
        assertThatIOException()
                .isThrownBy(() -> codec(Item.class).read(bytes(json)))
                .withMessageContaining("Item")
                .withMessageNotContaining("s3cret")
                .withNoCause();
    }

    @Test
    void jsonNull_isNotTakenForZero() {
        assertThatIOException().isThrownBy(() -> codec(int.class).read(bytes("null")));
    }

    @Test
    void damagedBytes_giveAValueOrAnIOException() {
        Codec<Object> codec = codec(Order.class);
        int refused = 0;
        for (int seed = 0; seed < 500; seed++) {
            Random random = new Random(seed);
            byte[] bytes = codec.write(new Orders(seed, 1).next());
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
            try {
                assertThat(codec.read(bytes)).as("seed %d", seed).isInstanceOf(Order.class);
            } catch (IOException e) {
                refused++;
            }
        }
        assertThat(refused).isGreaterThan(250);
    }

    record Raw(@JsonRawValue String json) {}

    @Test
    void aValueThatCouldNotBeReadAgain_isNotWritten() {
        Codec<Object> raw = codec(Raw.class);
        assertThat(json(raw, new Raw("{ \"b\": 1, \"a\": [ ] }"))).isEqualTo("{\"json\":{\"a\":[],\"b\":1}}");
        for (String malformed : List.of("[1", "\"a", "1}", "", "1 2")) {
            assertThatIllegalArgumentException().as(malformed).isThrownBy(() -> raw.write(new Raw(malformed)));
        }
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec(String.class).write("half \ud83d"));
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS)
    interface ByClass {}

    record ByMinimalClass(
            @JsonTypeInfo(use = JsonTypeInfo.Id.MINIMAL_CLASS)
            Item item) {}

    record Nested(Map<String, List<ByClass>> values) {}

    record ClassProperty(Class<?> type) {}

    record ClassKey(Map<Class<?>, String> names) {}

    @ParameterizedTest
    @ValueSource(classes = {ByClass.class, ByMinimalClass.class, Nested.class, ClassProperty.class, ClassKey.class})
    void aTypeThatNeedsClassNames_isRefusedAtOnce(Class<?> type) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec(type))
                .withMessageContaining("never reads the name of a class");
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
    @JsonSubTypes(@JsonSubTypes.Type(value = Hidden.class, name = "hidden"))
    interface ByName {}

    record Hidden(@JsonTypeInfo(use = JsonTypeInfo.Id.CLASS) Item item) implements ByName {}

    @Test
    void aClassNameInASubtype_isNotRead() {
        Codec<Object> codec = codec(ByName.class);
        String json = "{\"kind\":\"hidden\",\"item\":{\"@class\":\"" + Item.class.getName() + "\",\"sku\":\"a\"}}";

        assertThatIOException().isThrownBy(() -> codec.read(bytes(json)));
    }
}
