package io.coordkit.samples.data;

import io.coordkit.samples.data.CsvLines.MalformedLine;
import io.coordkit.samples.service.Shown;
import io.coordkit.samples.service.StartupException;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Reads {@code orders.csv} with the columns {@code order_no,customer,sku,quantity} and one row per order line. A line
 * with a mistake is rejected together with its whole order. All other orders are read.
 */
public final class OrderFile {
    /** The header of the file. */
    public static final String HEADER = "order_no,customer,sku,quantity";

    /** The longest order number. */
    public static final int MAX_ORDER_NO = 50;

    /** The longest customer name. */
    public static final int MAX_CUSTOMER = 100;

    /** The largest quantity in a line. */
    public static final long MAX_QUANTITY = 1_000_000;

    private final Path file;
    private final Set<String> skus;
    private final Map<String, Order> orders = new LinkedHashMap<>();
    private final List<Rejected> rejected = new ArrayList<>();
    private final Set<String> ordersWithMistakes = new HashSet<>();

    private OrderFile(Path file, Set<String> skus) {
        this.file = file;
        this.skus = skus;
    }

    /**
     * An order.
     *
     * @param lines the quantity by SKU, sorted by SKU. Lines with the same SKU are added up
     */
    public record Order(String orderNo, String customer, Map<String, Long> lines) {}

    /** A line with a mistake. */
    public record Rejected(int lineNumber, String why) {}

    /**
     * The contents of a file.
     *
     * @param orders the orders without a mistake by number, in the order of the file
     * @param incomplete the numbers of orders that are left out although some of their lines are correct
     */
    public record Content(Map<String, Order> orders, List<Rejected> rejected, Set<String> incomplete) {
        /**
         * The orders as if the file had them several times. The numbers of the copies end with -2, -3 and so on. If such
         * a number is in use, it gets its ending again.
         */
        public Map<String, Order> repeated(int times) {
            Map<String, Order> all = new LinkedHashMap<>(orders);
            for (int copy = 2; copy <= times; copy++) {
                for (Order order : orders.values()) {
                    String orderNo = order.orderNo() + "-" + copy;
                    while (all.containsKey(orderNo)) {
                        orderNo += "-" + copy;
                    }
                    all.put(orderNo, new Order(orderNo, order.customer(), order.lines()));
                }
            }
            return all;
        }
    }

    /**
     * Checks that the file exists and can be read.
     *
     * @throws StartupException if the file does not exist or cannot be read
     */
    public static void check(Path file, Charset encoding) {
        read(file, encoding, Set.of());
    }

    /**
     * Reads the file.
     *
     * @param encoding the encoding of a file without a byte order mark
     * @param skus the existing SKUs; lines with other SKUs are rejected
     * @throws StartupException if the file does not exist, is not an orders file, or has a line without an order number
     */
    public static Content read(Path file, Charset encoding, Set<String> skus) {
        return new OrderFile(file, skus).read(encoding);
    }

    private Content read(Charset encoding) {
        CsvLines.read(file, encoding, "orders", HEADER, List.of("quantity"), new CsvLines.Sink() {
            @Override
            public void accept(int lineNumber, List<String> cells) {
                try {
                    requireNumber(lineNumber, cells.get(0), cells);
                    add(cells);
                } catch (MalformedLine e) {
                    reject(lineNumber, List.of(cells.get(0)), e.why());
                }
            }

            @Override
            public void malformed(int lineNumber, String first, List<String> parts, String why) {
                requireNumber(lineNumber, first, parts);
                // Each part may be the order number, because a cell before it may be missing.
                reject(lineNumber, parts, why);
            }
        });
        Set<String> incomplete = new HashSet<>(orders.keySet());
        incomplete.retainAll(ordersWithMistakes);
        incomplete.forEach(orders::remove);
        return new Content(orders, rejected, incomplete);
    }

    private void reject(int lineNumber, List<String> orderNos, String why) {
        ordersWithMistakes.addAll(orderNos);
        rejected.add(new Rejected(lineNumber, why));
    }

    /**
     * Rejects a line without an order number. The line could belong to any order of the file, so every order could be
     * incomplete.
     */
    private void requireNumber(int lineNumber, String orderNo, List<String> cells) {
        long others = cells.stream().filter(cell -> !cell.isEmpty()).count();
        if (orderNo.isEmpty() && others > 1) {
            throw new StartupException("orders file " + file + ", line " + lineNumber + ": has no order_no: "
                    + Shown.quoted(String.join(", ", cells))
                    + ". Write the order number in each of its lines");
        }
    }

    private void add(List<String> cells) throws MalformedLine {
        String orderNo = CsvLines.key("order_no", cells.get(0), MAX_ORDER_NO);
        String customer = customer(cells.get(1));
        String sku = cells.get(2);
        if (!skus.contains(sku)) {
            throw new MalformedLine("unknown sku " + Shown.quoted(sku));
        }
        long quantity = WholeNumber.in("quantity", cells.get(3), 1, MAX_QUANTITY);
        Order order = orders.computeIfAbsent(orderNo, key -> new Order(key, customer, new TreeMap<>()));
        if (!withPlainSpaces(order.customer()).equals(withPlainSpaces(customer))) {
            throw new MalformedLine("customer " + Shown.quoted(customer) + " differs from "
                    + Shown.quoted(order.customer()) + " in an earlier line of order " + orderNo);
        }
        order.lines().merge(sku, quantity, Long::sum);
    }

    /** A reader cannot tell a no-break space from a space. */
    private static String withPlainSpaces(String name) {
        return name.replaceAll("\\p{Zs}", " ");
    }

    private static String customer(String value) throws MalformedLine {
        if (value.isEmpty() || value.length() > MAX_CUSTOMER) {
            throw new MalformedLine(
                    "customer must have 1 to " + MAX_CUSTOMER + " characters, but has " + value.length());
        }
        return value;
    }
}
