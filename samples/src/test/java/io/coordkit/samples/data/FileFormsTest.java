package io.coordkit.samples.data;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.samples.service.StartupException;
import io.coordkit.testkit.TestSize;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads the same table in the many forms in which people and spreadsheets save it. */
@Tag("slow")
@Tag("extended")
class FileFormsTest {
    private static final long SEED = 4711;
    private static final Set<String> SKUS = Set.of("A-1", "B,2", "C;3");
    private static final List<String> CUSTOMERS =
            List.of("ann", "J\u00fcrgen M\u00f6ller", "Bob, Inc.", "the \"Corner\"", "a;b", "x|y", "two\nlines");

    @TempDir
    private Path directory = Path.of("unset");

    private Path file(byte[] content) throws IOException {
        return Files.write(directory.resolve("file.csv"), content);
    }

    private Map<String, OrderFile.Order> orders(String text) throws IOException {
        OrderFile.Content content = OrderFile.read(file(text.getBytes(UTF_8)), UTF_8, SKUS);
        assertThat(content.rejected()).isEmpty();
        return content.orders();
    }

    @Test
    void ordersInAnyForm_areReadInTheSameWay() throws IOException {
        Random random = new Random(SEED);
        for (int round = 0; round < 2_000; round++) {
            Map<String, OrderFile.Order> orders = randomOrders(random);
            Form form = new Form(random);
            Path file = file(form.write(orders));

            OrderFile.Content content = OrderFile.read(file, form.mark ? UTF_8 : form.charset, SKUS);

            assertThat(content.rejected()).as("round %d, %s", round, form).isEmpty();
            assertThat(content.orders()).as("round %d, %s", round, form).isEqualTo(orders);
        }
    }

    private static Map<String, OrderFile.Order> randomOrders(Random random) {
        Map<String, OrderFile.Order> orders = new TreeMap<>();
        for (int number = random.nextInt(4); number >= 0; number--) {
            Map<String, Long> lines = new TreeMap<>();
            SKUS.stream()
                    .sorted()
                    .filter(sku -> random.nextBoolean())
                    .forEach(sku -> lines.put(sku, 1L + random.nextInt(3_000)));
            lines.put("A-1", 7L);
            String orderNo = "O-" + number;
            orders.put(orderNo, new OrderFile.Order(orderNo, CUSTOMERS.get(random.nextInt(CUSTOMERS.size())), lines));
        }
        return orders;
    }

    /** The form in which a file is written. */
    private static final class Form {
        private static final List<Charset> CHARSETS =
                List.of(UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE, Charset.forName("windows-1252"));

        private final Random random;
        private final char separator;
        private final Charset charset;
        private final boolean mark;
        private final String lineEnd;
        private final boolean quoteAll;
        private final boolean total;
        private final List<Integer> order = new ArrayList<>(List.of(0, 1, 2, 3, 4));

        Form(Random random) {
            this.random = random;
            separator = ",;\t|".charAt(random.nextInt(4));
            charset = CHARSETS.get(random.nextInt(CHARSETS.size()));
            mark = random.nextBoolean() && !charset.name().startsWith("windows");
            lineEnd = List.of("\n", "\r\n").get(random.nextInt(2));
            quoteAll = random.nextBoolean();
            total = random.nextBoolean();
            Collections.shuffle(order, random);
        }

        byte[] write(Map<String, OrderFile.Order> orders) {
            StringBuilder text = new StringBuilder(mark ? "\uFEFF" : "");
            if (random.nextBoolean()) {
                text.append("Orders of the week").append(lineEnd).append(lineEnd);
            }
            row(text, "Order No", "CUSTOMER", "Sku", "quantity", "Note");
            long sum = 0;
            for (OrderFile.Order order : orders.values()) {
                for (Map.Entry<String, Long> line : order.lines().entrySet()) {
                    sum += line.getValue();
                    row(text, order.orderNo(), order.customer(), line.getKey(), number(line.getValue()), "");
                }
                text.append(random.nextBoolean() ? "" : ("" + separator).repeat(random.nextInt(5)) + lineEnd);
            }
            if (total) {
                row(text, "Total:", "", "", number(sum), "");
            }
            return text.toString().getBytes(charset);
        }

        private String number(long value) {
            return switch (random.nextInt(4)) {
                case 0 -> value + ",00";
                case 1 -> value + ".0";
                case 2 -> " " + value + "\u00a0";
                default -> Long.toString(value);
            };
        }

        private void row(StringBuilder text, String... cells) {
            text.append(order.stream().map(place -> cell(cells[place])).collect(Collectors.joining("" + separator)))
                    .append(lineEnd);
        }

        private String cell(String value) {
            boolean quote = quoteAll || value.matches("(?s).*[,;|\t\"\n].*");
            return quote ? "\"" + value.replace("\"", "\"\"") + "\"" : value;
        }

        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "'%s' %s mark %s quotes %s total %s %s",
                    separator,
                    charset,
                    mark,
                    quoteAll,
                    total,
                    order);
        }
    }

    @Test
    void damagedFile_isReadOrRefused_andCausesNoOtherFailure() throws IOException {
        Random random = new Random(SEED);
        for (int round = 0; round < TestSize.of(1_000, 5_000); round++) {
            Form form = new Form(random);
            byte[] content = form.write(randomOrders(random));
            for (int damage = random.nextInt(6); damage >= 0; damage--) {
                int at = random.nextInt(content.length);
                switch (random.nextInt(3)) {
                    case 0 -> content[at] = (byte) random.nextInt(256);
                    case 1 -> content[at] = (byte) "\",;\n\r\t |".charAt(random.nextInt(8));
                    default -> content = Arrays.copyOf(content, at + 1);
                }
            }
            Path file = file(content);
            try {
                assertThat(OrderFile.read(file, form.charset, SKUS).orders().values())
                        .noneMatch(order -> order.customer().contains("\uFFFD"));
                ProductFile.read(file, form.charset);
            } catch (StartupException e) {
                assertThat(e).hasMessageContaining(file.toString());
            }
        }
    }

    @Test
    void numberFromASpreadsheet_isRead_unlessItIsAmbiguous() {
        for (String number : List.of("1234", "1234.0", "1234,00", "1 234", "1.234,00", "1,234.0", "1.234E+03")) {
            assertThat(WholeNumber.of(number)).as(number).hasValue(1234);
        }
        assertThat(WholeNumber.of("1.234.567")).hasValue(1_234_567);
        for (String number :
                List.of("1.234", "1,234", "1.5", "-1", "", "1.2E+06", "1E-2", "12 34", "1,234,5", "\u0663")) {
            assertThat(WholeNumber.of(number)).as(number).isEmpty();
        }
    }

    @Test
    void rowOfTotals_isNoProduct_andAWrongOneIsNamed() throws IOException {
        String products = "sku,price_cents,stock\nA,100,5\nB,200,7\n";

        assertThat(ProductFile.read(file((products + "Total,300,12\n").getBytes(UTF_8)), UTF_8))
                .extracting(ProductFile.Product::sku)
                .containsExactly("A", "B");
        assertThatThrownBy(() -> ProductFile.read(file((products + "Total,300,13\n").getBytes(UTF_8)), UTF_8))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining("line 4: looks like a row of totals");
    }

    @Test
    void customerCalledTotal_isACustomer() throws IOException {
        assertThat(orders("order_no,customer,sku,quantity\nO-1,ann,A-1,2\nO-2,Total,A-1,2\n"))
                .containsOnlyKeys("O-1", "O-2");
    }

    @Test
    void fileBeyondALimit_isRefused() throws IOException {
        String header = "order_no,customer,sku,quantity\n";
        assertRefused(new byte[InputFiles.MAX_BYTES + 1], "is larger than 33,554,432 bytes");
        assertRefused((header + "\n".repeat(CsvFile.MAX_LINES)).getBytes(UTF_8), "more than 1,000,000 lines");
        assertRefused((header + "x".repeat(CsvFile.MAX_ROW + 1)).getBytes(UTF_8), "line 2: has 10,001");
        assertRefused("x".repeat(InputFiles.MAX_BYTES).getBytes(UTF_8), "line 1: ");
        assertRefused((header + "x".repeat(InputFiles.MAX_BYTES - 100)).getBytes(UTF_8), "line 2: ");
        assertRefused(new byte[] {'P', 'K', 3, 4, 20, 0}, "spreadsheet workbook");
        assertRefused(new byte[] {1, 0, 0, 7, 9, 9, 9, 9, 9}, "is not a text file");
        assertRefused("order_no,customer,sku,quantity,Quantity\n".getBytes(UTF_8), "'quantity' twice");
    }

    private void assertRefused(byte[] content, String why) throws IOException {
        Path file = file(content);
        assertThatThrownBy(() -> OrderFile.check(file, UTF_8))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining(why);
    }
}
