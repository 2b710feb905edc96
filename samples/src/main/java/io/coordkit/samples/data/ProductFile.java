package io.coordkit.samples.data;

import io.coordkit.samples.data.CsvLines.MalformedLine;
import io.coordkit.samples.service.StartupException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads {@code products.csv} with the columns {@code sku,price_cents,stock}. */
public final class ProductFile {
    /** The header of the file. */
    public static final String HEADER = "sku,price_cents,stock";

    /** The longest SKU. */
    public static final int MAX_SKU = 40;

    private static final long MAX_PRICE = 100_000_000;
    private static final long MAX_STOCK = 1_000_000_000;

    private ProductFile() {}

    /** A product with its price and initial stock. */
    public record Product(String sku, long priceCents, long stock) {}

    /**
     * Returns the products in the order of the file. A file with any mistake is rejected, because the ledger depends on
     * the stock.
     *
     * @param encoding the encoding of a file without a byte order mark
     * @throws StartupException if the file does not exist or has a malformed line; the message names the first one
     */
    public static List<Product> read(Path file, Charset encoding) {
        Map<String, Product> products = new LinkedHashMap<>();
        CsvLines.read(file, encoding, "products", HEADER, List.of("price_cents", "stock"), new CsvLines.Sink() {
            @Override
            public void accept(int lineNumber, List<String> cells) {
                try {
                    Product product = product(cells);
                    if (products.putIfAbsent(product.sku(), product) != null) {
                        throw new MalformedLine("repeats sku '" + product.sku() + "'");
                    }
                } catch (MalformedLine e) {
                    throw refusal(file, lineNumber, e.why());
                }
            }

            @Override
            public void malformed(int lineNumber, String first, List<String> parts, String why) {
                throw refusal(file, lineNumber, why);
            }
        });
        if (products.isEmpty()) {
            throw new StartupException("products file " + file + " has no products");
        }
        return new ArrayList<>(products.values());
    }

    /**
     * Writes products to a file in UTF-8, with several times their stock, and returns the file.
     *
     * @throws StartupException if the file cannot be written
     */
    public static Path write(Path file, List<Product> products, int times) {
        List<String> lines = new ArrayList<>(List.of(HEADER));
        products.forEach(product -> lines.add("\"" + product.sku().replace("\"", "\"\"") + "\"," + product.priceCents()
                + "," + Math.min(MAX_STOCK, product.stock() * times)));
        try {
            return Files.write(file, lines);
        } catch (IOException e) {
            throw new StartupException("products file " + file + " cannot be written: " + e, e);
        }
    }

    private static Product product(List<String> cells) throws MalformedLine {
        return new Product(
                CsvLines.key("sku", cells.get(0), MAX_SKU),
                WholeNumber.in("price_cents", cells.get(1), 1, MAX_PRICE),
                WholeNumber.in("stock", cells.get(2), 0, MAX_STOCK));
    }

    private static StartupException refusal(Path file, int lineNumber, String why) {
        return new StartupException("products file " + file + ", line " + lineNumber + ": " + why);
    }
}
