package io.coordkit.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonManagedReference;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Payload;
import io.coordkit.txn.internal.PayloadChecks;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Values that lose no data are accepted, in whatever style their classes are written. */
@SuppressWarnings({"NullAway", "UnusedVariable", "UnusedMethod", "JavaUtilDate", "JdkObsolete", "ArrayRecordComponent"
}) // as applications write them
class SoundValuesTest {
    static class Bean {
        private final Object lock = new Object();
        private long mCents = 1;
        private boolean isPaid;
        private String note;

        public long getCents() {
            return mCents;
        }

        public void setCents(long cents) {
            mCents = cents;
        }

        public boolean isPaid() {
            return isPaid;
        }

        public void setPaid(boolean paid) {
            isPaid = paid;
        }

        public String getNote() {
            return note == null ? "none" : note;
        }

        public long getEuros() {
            return mCents / 100;
        }
    }

    @JsonIgnoreProperties("listed")
    static class Excluded {
        public int kept;
        transient int passing;
        int listed;
        int byGetter;
        int generated$delegate;

        @JsonIgnore
        int ignored;

        @JsonProperty(access = JsonProperty.Access.READ_ONLY)
        int onlyShown;

        @JsonProperty(access = JsonProperty.Access.WRITE_ONLY)
        int neverShown;

        @JsonIgnore
        public int getByGetter() {
            return byGetter;
        }
    }

    static final class Cached {
        public final long cents;
        private final long doubled;
        private Long cachedTax;
        private String text;

        @JsonCreator
        Cached(@JsonProperty("cents") long cents) {
            this.cents = cents;
            this.doubled = 2 * cents;
        }

        long tax() {
            cachedTax = cachedTax == null ? cents / 5 : cachedTax;
            return cachedTax;
        }

        @Override
        public String toString() {
            text = text == null ? cents + " cents" : text;
            return text;
        }
    }

    static final class Code {
        private final String text;
        private final long madeAt = System.nanoTime();

        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        Code(String text) {
            this.text = text;
        }

        @JsonValue
        String text() {
            return text;
        }
    }

    static class Node {
        @JsonManagedReference
        public List<Node> children = new ArrayList<>();

        @JsonBackReference
        public Node parent;

        private final Map<String, Object> rest = new HashMap<>();

        @JsonAnyGetter
        Map<String, Object> others() {
            return rest;
        }

        @JsonAnySetter
        void put(String name, Object value) {
            rest.put(name, value);
        }
    }

    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    record Sparse(
            List<String> tags,
            String note,
            @JsonIgnore String session,
            @JsonFormat(pattern = "yyyy-MM-dd HH:mm") LocalDateTime minute) {}

    record Mixed(
            Set<Bean> beans,
            Collection<Long> set,
            Queue<String> queue,
            Map<Integer, Bean[]> arrays,
            byte[] bytes,
            Date date,
            AtomicReference<Bean> reference,
            double ratio) {}

    record Untyped(Object value) {}

    record Maybe(Optional<Bean> some, Optional<Bean> none) {}

    private static Bean bean(long cents) {
        Bean bean = new Bean();
        bean.setCents(cents);
        bean.setPaid(true);
        return bean;
    }

    private static Mixed mixed(int beans) {
        return new Mixed(
                IntStream.range(0, beans).mapToObj(SoundValuesTest::bean).collect(Collectors.toSet()),
                new TreeSet<>(Set.of(9L, 10L)),
                new ArrayDeque<>(List.of("b", "a")),
                Map.of(1, new Bean[] {bean(3), null}),
                new byte[] {-1},
                new java.sql.Timestamp(1234),
                new AtomicReference<>(bean(4)),
                Double.NaN);
    }

    private static List<Object> values() {
        Excluded excluded = new Excluded();
        excluded.kept = excluded.passing = excluded.listed = excluded.byGetter = 7;
        excluded.generated$delegate = excluded.ignored = excluded.onlyShown = excluded.neverShown = 7;
        Cached cached = new Cached(500);
        assertThat(cached + " " + cached.tax()).isEqualTo("500 cents 100");
        Node tree = new Node();
        tree.children.add(new Node());
        tree.children.get(0).parent = tree;
        tree.put("extra", 5L);
        return List.of(
                bean(0),
                excluded,
                cached,
                new Code("a"),
                tree,
                mixed(20),
                new Sparse(List.of(), "", "s", LocalDateTime.of(2020, 1, 2, 3, 4, 5)),
                new Untyped(
                        List.of(5L, 0.1f, new BigDecimal("19.90"), new UUID(1, 2), Instant.EPOCH, 'c', new int[] {1})),
                new Untyped(Map.of(
                        Orders.Speed.FAST,
                        Set.of(bean(9), bean(10)),
                        7,
                        new Orders(1, 1).next().times())),
                new Untyped(List.of(new Orders.Cash(), new Orders.Card(BigDecimal.TEN, Set.of("a")))),
                new Untyped(Set.of(new BigDecimal("1.50"), 10L, 9L)));
    }

    @ParameterizedTest
    @CsvSource({"TWO, 52bff971a79509e7", "THREE, 0d62b7022dda214d"})
    void soundValues_areAccepted_withTheReleasedBytes(Jackson jackson, String releasedHash) throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (Object value : values()) {
            Codec<Object> codec = jackson.codec(value.getClass());
            byte[] bytes = codec.write(value);
            assertThat(PayloadChecks.readNew(codec, bytes)).hasSameClassAs(value);
            all.writeBytes(bytes);
        }
        assertThat(Payload.of(all.toByteArray()).sha256()).startsWith(releasedHash);
    }

    @Test
    void optionalValues_areAccepted() {
        assertThat(Jackson.THREE.codec(Maybe.class).write(new Maybe(Optional.of(bean(5)), Optional.empty())))
                .isNotEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void aSetWithoutEquals_isComparedInLinearTime(Jackson jackson) {
        record Many(Set<Counted> all) {}
        Set<Counted> all = IntStream.range(0, 1000).mapToObj(Counted::new).collect(Collectors.toSet());
        jackson.codec(Many.class).write(new Many(all));
        assertThat(all).allMatch(element -> element.reads < 10);
    }

    static final class Counted {
        private final int number;
        private transient int reads;

        @JsonCreator
        Counted(@JsonProperty("number") int number) {
            this.number = number;
        }

        public int getNumber() {
            reads++;
            return number;
        }
    }

    @JsonDeserialize(builder = Built.Builder.class)
    @tools.jackson.databind.annotation.JsonDeserialize(builder = Built.Builder.class)
    static final class Built {
        public final int count;
        private transient int age;

        private Built(Builder builder) {
            count = builder.count;
        }

        public int getAgeInDays() {
            return age;
        }

        static final class Builder {
            private int count;

            public Builder withCount(int value) {
                count = value;
                return this;
            }

            public Built build() {
                return new Built(this);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void aComputedProperty_mayDifferInTheCopy_alsoInASet(Jackson jackson) {
        record Several(Set<Built> all) {}
        Built older = new Built.Builder().withCount(1).build();
        older.age = 9;
        assertThat(jackson.codec(Several.class)
                        .write(new Several(
                                Set.of(older, new Built.Builder().withCount(2).build()))))
                .isNotEmpty();
    }
}
