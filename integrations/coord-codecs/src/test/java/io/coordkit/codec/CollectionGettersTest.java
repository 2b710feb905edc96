package io.coordkit.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.coordkit.txn.Codec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Collections that have a getter, but neither a setter nor a field of their name. */
class CollectionGettersTest {
    record Line(String sku, int pieces) {}

    @SuppressWarnings("NullAway") // as applications write it
    static class Computed {
        private List<Line> lines;

        public List<Line> getLines() {
            return lines;
        }

        public void setLines(List<Line> lines) {
            this.lines = lines;
        }

        /** Comes before the lines in the JSON. */
        public Map<String, Integer> getAmounts() {
            return lines.stream().collect(Collectors.toMap(Line::sku, Line::pieces));
        }

        public List<String> getSkus() {
            return lines.stream().map(Line::sku).toList();
        }
    }

    record Basket(List<Line> lines) {
        public List<String> getSkus() {
            return lines.stream().map(Line::sku).toList();
        }
    }

    static class Kept {
        final List<String> contents = new ArrayList<>();

        public List<String> getSkus() {
            return contents;
        }
    }

    static class ReadOnly extends Kept {
        @Override
        public List<String> getSkus() {
            return List.copyOf(contents);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aComputedCollection_isComputedAgain(Jackson jackson) throws IOException {
        Computed bean = new Computed();
        bean.setLines(List.of(new Line("book", 2)));
        for (Object sent : List.of(bean, new Basket(bean.getLines()))) {
            JsonCodec<Object> codec = (JsonCodec<Object>) jackson.codec(sent.getClass());
            assertThat(codec.read(codec.write(sent))).usingRecursiveComparison().isEqualTo(sent);
            assertThat(codec.readExactly(codec.write(sent)))
                    .usingRecursiveComparison()
                    .isEqualTo(sent);
        }
    }

    @ParameterizedTest
    @EnumSource
    void besideAComputedCollection_aWrongNumberIsNamed(Jackson jackson) {
        JsonCodec<Object> codec = (JsonCodec<Object>) jackson.codec(Computed.class);
        assertThatIOException()
                .isThrownBy(
                        () -> codec.readExactly(json("{'amounts':{'book':1},'lines':[{'sku':'book','pieces':1.5}]}")))
                .withMessageContaining("lose its fraction (property 'lines.pieces')");
    }

    @ParameterizedTest
    @EnumSource
    void aKeptCollection_isFilled(Jackson jackson) throws IOException {
        Kept read = (Kept) jackson.codec(Kept.class).read(json("{'skus':['book']}"));
        assertThat(read.getSkus()).containsExactly("book");
    }

    @ParameterizedTest
    @EnumSource
    void aKeptCollectionThatCannotBeFilled_doesNotArriveEmpty(Jackson jackson) {
        assertThatIOException()
                .isThrownBy(() -> jackson.codec(ReadOnly.class).read(json("{'skus': [ 'book']}")))
                .withMessageContaining("property 'skus'");
    }

    private static byte[] json(String text) {
        return Codec.text().write(text.replace('\'', '"'));
    }
}
