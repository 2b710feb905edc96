package io.coordkit.txn.coordinator.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.coordkit.txn.AlreadyCommittedException;
import io.coordkit.txn.spi.TxnFacts;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DayOfWeek;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The texts in this test are what users' logs contain. They are never edited. */
class ValueTextTest {
    private static final RunRequests NONE = new RunRequests(List.of(), name -> false);
    private static final RunValue<Object> FAILED = RunValue.failed(new IllegalStateException("empty cart"), null, NONE);

    private record Order(long id, @Nullable Object note) {
        @Override
        public String toString() {
            throw new AssertionError("toString was called");
        }
    }

    static Stream<Arguments> stored() {
        return Stream.of(
                arguments(null, "null:"),
                arguments("", "text:"),
                arguments("\u00fc:\0", "text:w7w6AA=="),
                arguments('a', "char:YQ=="),
                arguments(true, "boolean:true"),
                arguments((byte) -1, "byte:-1"),
                arguments((short) 2, "short:2"),
                arguments(3, "int:3"),
                arguments(4L, "long:4"),
                arguments(0.5f, "float:0.5"),
                arguments(-0.0, "double:-0.0"),
                arguments(BigInteger.TEN, "bigint:10"),
                arguments(new BigDecimal("19.00"), "decimal:19.00"),
                arguments(new UUID(0, 1), "uuid:00000000-0000-0000-0000-000000000001"));
    }

    @ParameterizedTest
    @MethodSource("stored")
    void plainValue_isStoredWithItsType(@Nullable Object value, String text) {
        assertThat(ValueText.of(value, false)).matches("[0-9a-f]{16}:.*").endsWith(":" + text);
        assertThat(ValueText.read("gid", "0123456789abcdef:" + text, FAILED)).isEqualTo(value);
    }

    private static Object retry(Object first, Object own) {
        return ValueText.read("gid", ValueText.of(first, false), RunValue.returned(own, false, null, NONE));
    }

    private static void assertNoValue(Object first, Object own) {
        assertThatThrownBy(() -> retry(first, own))
                .isInstanceOf(AlreadyCommittedException.class)
                .hasMessageContainingAll("has committed transaction 'gid'", "runOrLoad");
    }

    @Test
    void text_isStoredUpTo1KiB_andOtherwiseCompared() {
        String longest = "\u00fc".repeat(512);
        assertThat(ValueText.of(longest, false).length()).isLessThanOrEqualTo(TxnFacts.MAX_VALUE);
        assertThat(retry(longest, "other")).isEqualTo(longest);
        assertThat(retry(longest + "a", longest + "a")).isEqualTo(longest + "a");
        assertNoValue(longest + "a", longest + "b");
        assertNoValue("\ud800", "?");
    }

    @Test
    void recordsEnumsAndLists_areComparedByTheirDigest() {
        List<Object> own = List.of(new Order(17, null), DayOfWeek.MONDAY, "a");
        assertThat(ValueText.of(own, false))
                .endsWith(":digest:f8d5700866716f5c47f971b2715c0672a5ca18ce86f6aaa87e8f9951e4c31347");
        assertThat(retry(new ArrayList<>(own), own)).isSameAs(own);
        assertNoValue(new Order(17, null), new Order(18, null));
        assertNoValue(List.of("ab", "c"), List.of("a", "bc"));
    }

    @Test
    void otherValues_areNeverReturned() {
        List<Object> containsItself = new ArrayList<>();
        containsItself.add(containsItself);
        for (Object value : List.of(Map.of(), new Order(17, new Object()), containsItself)) {
            assertNoValue(value, value);
        }
        assertNoValue(17L, "a body that now returns another type");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0:java.lang.Thread:x", "0:long:x", "0:char:", "0:text:!", "0:digest:00", "0:", "damaged"})
    void unknownOrDamagedText_hasNoValue(String text) {
        assertThatThrownBy(() -> ValueText.read("gid", text, FAILED))
                .isInstanceOf(AlreadyCommittedException.class)
                .hasRootCauseMessage("empty cart");
    }
}
