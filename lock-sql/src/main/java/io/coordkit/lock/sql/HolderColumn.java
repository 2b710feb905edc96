package io.coordkit.lock.sql;

import java.util.HexFormat;

/**
 * The values of the column {@code holder}. Clients of all releases only look for their own IDs in it, so they treat any
 * other value as another holder.
 *
 * <ul>
 *   <li>{@code ID}: the request with this ID has the lock
 *   <li>{@code ID#000000002}: it has a lease, whose end was set by its second call of {@link SqlRequest#keepFor}. The
 *       value of a later call is a greater text
 *   <li>{@code ID!revoked}: it can only release the lock, because an operator has taken the lock by force
 * </ul>
 */
final class HolderColumn {
    /** Whether a request is the holder, and is not revoked. The argument is its {@link #pattern}. */
    static final String IS_VALID = "CONCAT(holder, '#') LIKE ?";

    /** Whether a request is the holder, revoked or not. The arguments are its {@link #pattern} and {@link #revoked}. */
    static final String IS_ANY = "(" + IS_VALID + " OR holder = ?)";

    /** The column has room for these after the longest ID. */
    private static final int DIGITS = 9;

    private static final String REVOKED = "!revoked";

    private HolderColumn() {}

    /** IDs contain no characters that have a meaning in a pattern. */
    static String pattern(String id) {
        return id + "#%";
    }

    static String leased(String id, long call) {
        return id + "#" + HexFormat.of().toHexDigits(call, DIGITS);
    }

    static String revoked(String id) {
        return id + REVOKED;
    }

    static boolean isRevoked(String holder) {
        return holder.endsWith(REVOKED);
    }

    static String id(String holder) {
        return holder.split("[#!]", 2)[0];
    }

    /** As {@link #IS_VALID}, for a value that was read. */
    static boolean isValid(String holder, String id) {
        return !isRevoked(holder) && id(holder).equals(id);
    }
}
