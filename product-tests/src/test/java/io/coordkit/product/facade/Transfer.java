package io.coordkit.product.facade;

import java.util.List;

/**
 * A customer's order to move money. A retry has the same values.
 *
 * @param number a segment ID
 * @param reference a Snowflake ID
 */
record Transfer(Kind kind, long number, long reference, int from, int to, long cents) {
    enum Kind {
        TCC("TCC"),
        TWO_PHASE("Two-phase commit");

        final String title;

        Kind(String title) {
            this.title = title;
        }
    }

    static Transfer parse(String text) {
        String[] parts = text.split(" ", -1);
        return new Transfer(
                Kind.valueOf(parts[0]),
                Long.parseLong(parts[1]),
                Long.parseLong(parts[2]),
                Integer.parseInt(parts[3]),
                Integer.parseInt(parts[4]),
                Long.parseLong(parts[5]));
    }

    String text() {
        return kind + " " + number + " " + reference + " " + from + " " + to + " " + cents;
    }

    String gid() {
        return "transfer-" + number;
    }

    /** Every second transfer stores a receipt as local work, which commits with its decision. */
    boolean hasReceipt() {
        return number % 2 == 0;
    }

    /** Both accounts, in the order in which every transfer locks them. */
    List<Integer> accounts() {
        return List.of(Math.min(from, to), Math.max(from, to));
    }

    long changeOf(int account) {
        return account == from ? -cents : cents;
    }
}
