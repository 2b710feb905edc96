package io.coordkit.sql;

import java.util.HexFormat;
import java.util.regex.Pattern;

/** A way in which a binary column may store a UUID. The column's type does not say which one the application uses. */
enum KeyForm {
    /** 16 bytes in the order of the text, as Hibernate and {@code UUID_TO_BIN(id)} write them. */
    BYTES,
    /** 16 bytes with the time's high part first, as MySQL's {@code UUID_TO_BIN(id, 1)} writes them. */
    SWAPPED_BYTES,
    /** The text itself. This is also the form of all other keys. */
    TEXT;

    private static final Pattern BINARY = Pattern.compile("(?i)(var)?binary.*|bytea");
    private static final Pattern UUID = Pattern.compile("(\\p{XDigit}-?){32}");

    /** Returns whether a column with this definition may store the value in another form than its text. */
    static boolean isAmbiguous(String column, String value) {
        return BINARY.matcher(column).matches()
                && UUID.matcher(String.valueOf(value)).matches();
    }

    /** Returns the value to compare with a column of this definition. */
    Object of(String column, String value) {
        if (this == TEXT || !isAmbiguous(column, value)) {
            return value;
        }
        String hex = value.replace("-", "");
        return HexFormat.of()
                .parseHex(
                        this == BYTES
                                ? hex
                                : hex.substring(12, 16)
                                        + hex.substring(8, 12)
                                        + hex.substring(0, 8)
                                        + hex.substring(16));
    }
}
