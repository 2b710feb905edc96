package io.coordkit.samples.data;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.samples.service.StartupException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OrderFileTest {
    private static final Set<String> SKUS = Set.of("A", "B", "I-1");

    @TempDir
    private Path directory = Path.of("unset");

    private OrderFile.Content read(String text) throws IOException {
        return OrderFile.read(Files.writeString(directory.resolve("orders.csv"), text), UTF_8, SKUS);
    }

    private static String line(String line) {
        return "order_no,customer,sku,quantity\n" + line + "\nO-9,zoe,A,1\n";
    }

    private void assertRejected(String bad, String why) throws IOException {
        OrderFile.Content content = read(line(bad));
        assertThat(content.rejected()).as(bad).hasSize(1);
        assertThat(content.rejected().get(0).lineNumber()).as(bad).isEqualTo(2);
        assertThat(content.rejected().get(0).why()).as(bad).contains(why);
        assertThat(content.orders())
                .as("the other orders are read after %s", bad)
                .containsOnlyKeys("O-9");
    }

    @Test
    void malformedLine_isRejectedByItsNumber_andTheOthersAreRead() throws IOException {
        assertRejected("O-1,ann,A", "3 fields");
        assertRejected("O-1,ann,A,1,2", "5 fields");
        assertRejected("O-1,ann,A,0", "quantity");
        assertRejected("O-1,ann,A,-3", "quantity");
        assertRejected("O-1,ann,A,1.5", "quantity");
        assertRejected("O-1,ann,A,99999999999999999999", "quantity");
        assertRejected("O-1,ann,A,\u0663", "quantity");
        assertRejected("O-1,ann,C,1", "unknown sku 'C'");
        assertRejected("O-1,ann,i-1,1", "unknown sku 'i-1'");
        assertRejected("O-1,ann,A,1.234", "'1.234' may be 1234 or a fraction");
        assertRejected("O-1,ann,A,1.2E+05", "rounded");
        assertRejected(",,,1", "order_no");
        assertRejected("O 1,ann,A,1", "order_no");
        assertRejected("O-\u0131,ann,A,1", "order_no");
        assertRejected("O-" + "1".repeat(60) + ",ann,A,1", "order_no");
        assertRejected("O-1,,A,1", "customer");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "O-1,ann,\"A,1",
                "\"O-1\"x,ann,A,1",
                "O-1,\"ann,A,1\nO-2,bob,A,1\nO-3,cid\",A,1",
                "O-1,\"ann,A,1\nO-2,bob,A\",1",
                "O-1,\"ann,A,1\nO-2,bob\",A,1"
            })
    void strayQuote_refusesTheFile_andSwallowsNoLine(String lines) {
        assertThatThrownBy(() -> read(line("O-0,\"two\r\nlines\",A,1\n\n" + lines)))
                .isInstanceOf(StartupException.class)
                .hasMessageContainingAll("line 5: ", "quotes");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\r"})
    void lineNumbers_countTitles_emptyRows_andBreaksInCells(String lineEnd) throws IOException {
        String text =
                "\n\"Best\" orders\n\nOrder No;SKU;Quantity;Customer\n;;;\nO-1;A;2;\"Ann\n\nLee\n\"\n\nO-2;C;1;bob\n";

        OrderFile.Content content = read(text.replace("\n", lineEnd));

        assertThat(content.orders().values())
                .containsExactly(new OrderFile.Order("O-1", "Ann\n\nLee", Map.of("A", 2L)));
        assertThat(content.rejected()).containsExactly(new OrderFile.Rejected(11, "unknown sku 'C'"));
    }

    @Test
    void headerAlone_hasNoOrders() throws IOException {
        assertThat(read(OrderFile.HEADER).orders()).isEmpty();
    }

    @Test
    void orderWithARejectedLine_isRejectedAsAWhole() throws IOException {
        OrderFile.Content content =
                read("order_no,customer,sku,quantity\nO-1,ann,A,1\nO-2,bob,A,1\nO-1,ann,C,1\nO-1,ann,B,1\n");

        assertThat(content.orders()).containsOnlyKeys("O-2");
        assertThat(content.incomplete()).containsOnly("O-1");
    }

    @Test
    void incompleteLine_affectsEveryOrderThatItMayBelongTo() throws IOException {
        OrderFile.Content content =
                read("customer,order_no,sku,quantity\nann,O-1,A,1\nbob,O-2,A,1\nO-1,B,1\nbob,O-3,A,1\n");

        assertThat(content.orders()).containsOnlyKeys("O-2", "O-3");
    }

    @Test
    void lineWithoutAnOrderNumber_refusesTheFile() {
        assertThatThrownBy(() -> read("order_no,customer,sku,quantity\nO-1,ann,A,1\n,,B,1\n"))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining("line 3: has no order_no")
                .hasMessageContaining("in each of its lines");
    }

    @Test
    void linesOfOneOrder_areCollected_andThoseOfOneSkuAddedUp() throws IOException {
        OrderFile.Content content = read(
                "\uFEFForder_no,customer,sku,quantity\r\nO-1,\"Ann, B\",B,2\r\n\r\nO-2,bob,A,1\r\nO-1,\"Ann, B\",A,1\r\nO-1,\"Ann, B\",B,3");

        assertThat(content.rejected()).isEmpty();
        assertThat(content.orders()).containsOnlyKeys("O-1", "O-2");
        assertThat(content.orders().get("O-1"))
                .isEqualTo(new OrderFile.Order("O-1", "Ann, B", Map.of("A", 1L, "B", 5L)));
    }

    @Test
    void repeatedOrders_haveNumbersOfTheirOwn() throws IOException {
        OrderFile.Content content = read("order_no,customer,sku,quantity\nO-1,ann,A,2\nO-2,bob,B,1");

        assertThat(content.repeated(1)).isEqualTo(content.orders());
        assertThat(content.repeated(3).keySet()).containsExactly("O-1", "O-2", "O-1-2", "O-2-2", "O-1-3", "O-2-3");
        assertThat(content.repeated(3).get("O-1-3")).isEqualTo(new OrderFile.Order("O-1-3", "ann", Map.of("A", 2L)));
    }

    @Test
    void repeatedOrders_needSeveralTimesTheStock() {
        List<ProductFile.Product> products =
                List.of(new ProductFile.Product("A,\"1\"", 250, 7), new ProductFile.Product("B", 1, 999_999_999));

        Path file = ProductFile.write(directory.resolve("products.csv"), products, 3);

        assertThat(ProductFile.read(file, UTF_8))
                .containsExactly(
                        new ProductFile.Product("A,\"1\"", 250, 21), new ProductFile.Product("B", 1, 1_000_000_000));
    }

    @Test
    void secondCustomerInTheSameOrder_isRejected() throws IOException {
        OrderFile.Content content = read("order_no,customer,sku,quantity\nO-1,ann,A,1\nO-1,bob,B,1\n");

        assertThat(content.rejected())
                .singleElement()
                .satisfies(line -> assertThat(line.why()).contains("'bob'").contains("O-1"));
        assertThat(content.orders()).isEmpty();
    }

    @Test
    void fileWithAnotherHeader_isRefused() {
        assertThatThrownBy(() -> read("sku,price_cents,stock\nA,1,1\n"))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining("must begin with the line 'order_no,customer,sku,quantity'");
    }

    @Test
    void malformedProduct_isRefusedByItsLine() throws IOException {
        Path file = Files.writeString(
                directory.resolve("products.csv"), "sku,price_cents,stock\nA,100,5\nB,0,5\nA,100,5\n");

        assertThatThrownBy(() -> ProductFile.read(file, UTF_8))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining("line 3: price_cents");
    }

    @Test
    void repeatedOrder_replacesNoOtherOrder() throws IOException {
        OrderFile.Content content = read("order_no,customer,sku,quantity\n7,ann,A,1\n7-2,bob,B,7\n7-2-2,cid,B,2");

        assertThat(content.repeated(3)).hasSize(9).containsAllEntriesOf(content.orders());
    }

    @ParameterizedTest
    @ValueSource(strings = {"windows-1252", "MacRoman", "IBM850"})
    void fileInACodePage_needsItsEncoding(String page) throws IOException {
        Charset charset = Charset.forName(page);
        for (String name : List.of("René", "François Hélène", "Søren", "Straße", "MÜLLER")) {
            Path file = Files.writeString(directory.resolve("orders.csv"), line("O-1," + name + ",A,1"), charset);

            assertThatThrownBy(() -> OrderFile.check(file, UTF_8))
                    .isInstanceOf(StartupException.class)
                    .hasMessageContainingAll("line 2: ", "not valid UTF-8", "--encoding");
            assertThat(OrderFile.read(file, charset, SKUS).orders())
                    .containsValue(new OrderFile.Order("O-1", name, Map.of("A", 1L)));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"windows-1252", "UTF-16LE", "UTF-16BE"})
    void productsInAnotherEncoding_needItsName(String name) throws IOException {
        Charset charset = Charset.forName(name);
        Path file = Files.writeString(
                directory.resolve("products.csv"), "sku,price_cents,stock,note\nA,250,7,Café\n", charset);

        assertThatThrownBy(() -> ProductFile.read(file, UTF_8))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining("--encoding");
        assertThat(ProductFile.read(file, charset)).containsExactly(new ProductFile.Product("A", 250, 7));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void byteOrderMark_winsOverTheNamedEncoding(String name) throws IOException {
        Path file = Files.writeString(
                directory.resolve("orders.csv"), "\uFEFF" + line("O-1,Zoe\u0308,A,1"), Charset.forName(name));

        assertThat(OrderFile.read(file, Charset.forName("windows-1252"), SKUS).orders())
                .containsValue(new OrderFile.Order("O-1", "Zo\u00eb", Map.of("A", 1L)));
    }

    @Test
    void noBreakSpace_makesNoOtherCustomer() throws IOException {
        assertThat(read(line("O-1,Ann Lee,A,1\nO-1,Ann\u00a0Lee,B,1")).rejected())
                .isEmpty();
    }
}
