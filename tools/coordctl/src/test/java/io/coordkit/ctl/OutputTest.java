package io.coordkit.ctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.console.internal.section.ActionRequest;
import io.coordkit.console.internal.section.ActionResult;
import io.coordkit.console.internal.section.ItemDetail;
import io.coordkit.console.internal.section.Section;
import io.coordkit.console.internal.section.SectionPage;
import io.coordkit.console.internal.section.SectionQuery;
import io.coordkit.console.internal.section.SectionRow;
import io.coordkit.ctl.CommonOptions.Format;
import io.coordkit.testkit.TestSize;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;

/** Tables and JSON for any section. */
class OutputTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    /** How many bytes were printed before each page was asked for. */
    private final List<Integer> printedBeforePage = new ArrayList<>();

    private int list(Format format, OutputStream to, long rows, String... names) throws InterruptedException {
        RowLimit limit = new RowLimit();
        limit.rows = rows;
        Terminal terminal = new Terminal(to, err);
        int code = new SectionPrinter(terminal, format).list(new Names(List.of(names)), Map.of(), limit);
        terminal.flush();
        return code;
    }

    @Test
    void table_isPrintedPageByPage_upToTheLimit() throws InterruptedException {
        list(Format.TABLE, out, 3, "a", "longer", "c", "d", "e", "f");

        assertThat(out.toString(UTF_8)).isEqualTo("NAME    AGE\na       1m30s\nlonger  1m30s\nc       1m30s\n");
        assertThat(err.toString(UTF_8)).contains("--limit 3");
        assertThat(printedBeforePage).hasSize(2).last().isNotEqualTo(0);
    }

    @Test
    void table_givesChineseCharactersTwoColumns() throws InterruptedException {
        list(Format.TABLE, out, 2, "订单:1", "sku:1");

        assertThat(out.toString(UTF_8)).isEqualTo("NAME    AGE\n订单:1  1m30s\nsku:1   1m30s\n");
    }

    @Test
    void anyName_staysTextInTables_andIsExactInJson() throws InterruptedException {
        Random random = new Random(TestSize.seed(OutputTest.class));
        List<String> pieces = List.of(
                "a", "\"", "\\", "\n", "\r", "\t", "\u001b[2J", "\u009b", "\u202e", "\u200f", "\u2028", "ü", "\0");
        String[] names = Stream.generate(() ->
                        random.ints(6, 0, pieces.size()).mapToObj(pieces::get).collect(Collectors.joining()))
                .limit(TestSize.of(200, 5_000))
                .toArray(String[]::new);

        list(Format.JSON, out, Long.MAX_VALUE, names);
        List<Map<String, String>> parsed = new Yaml().load(out.toString(UTF_8));
        assertThat(parsed).map(row -> row.get("name")).containsExactly(names);

        list(Format.TABLE, out, Long.MAX_VALUE, names);
        assertThat(out.toString(UTF_8)).doesNotContainPattern("[^ -~ü\n]").hasLineCount(2 * (names.length + 1));
    }

    @Test
    void noRows_areAnEmptyArray_andAMissingRowHasItsExitCode() throws InterruptedException {
        assertThat(list(Format.JSON, out, 1)).isEqualTo(ExitCode.DONE);
        assertThat(new SectionPrinter(new Terminal(out, err), Format.JSON).show(new Names(List.of()), "x", "missing"))
                .isEqualTo(ExitCode.NOT_FOUND);
        assertThat(out.toString(UTF_8)).isEqualTo("[]\n");
    }

    @Test
    void closedPipe_endsTheListAtOnce_andQuietly() throws IOException {
        Pipe pipe = Pipe.open();
        pipe.source().close();
        try (OutputStream closed = Channels.newOutputStream(pipe.sink())) {
            assertThatThrownBy(() -> list(Format.TABLE, closed, 99, "a", "b", "c", "d"))
                    .isInstanceOf(Terminal.ClosedPipe.class);
            assertThat(printedBeforePage).hasSize(1);

            assertThat(Coordctl.run(List.of("completion"), Map.of(), closed, err))
                    .isEqualTo(ExitCode.DONE);
            assertThat(err.size()).isZero();
        }
    }

    /** Has two names on each page, whatever the limit is. */
    private final class Names implements Section {
        private final List<String> names;

        Names(List<String> names) {
            this.names = names;
        }

        @Override
        public SectionPage list(SectionQuery query) {
            printedBeforePage.add(out.size());
            int from = query.after().isEmpty() ? 0 : Integer.parseInt(query.after());
            List<SectionRow> rows = names.stream()
                    .skip(from)
                    .limit(2)
                    .map(name -> new SectionRow(
                            name, "", Map.of("name", name, "age", Duration.ofSeconds(90)), List.of(), "", null))
                    .toList();
            return new SectionPage(rows, from + 2 < names.size() ? Integer.toString(from + 2) : "");
        }

        @Override
        public String name() {
            return "names";
        }

        @Override
        public String title() {
            return "Names";
        }

        @Override
        public List<String> columns() {
            return List.of("name", "age");
        }

        @Override
        public List<Filter> filters() {
            return List.of();
        }

        @Override
        public List<Action> actions() {
            return List.of();
        }

        @Override
        public Optional<ItemDetail> show(String key) {
            return Optional.empty();
        }

        @Override
        public ActionResult act(ActionRequest order) {
            return new ActionResult(ActionResult.Kind.REFUSED, "Names have no actions");
        }
    }
}
