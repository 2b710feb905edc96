package io.coordkit.internal.sql;

import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Describes which values a column can store. The description is read from the column's definition, in a script or in
 * the database. Immutable.
 *
 * @param kind the kind of values
 * @param capacity the largest whole number, or the greatest length of a text or byte array
 * @param padded whether the column loses trailing blanks
 * @param comparison how the database compares texts in this column
 * @param unicode whether the column can certainly store every Unicode character
 * @param nullable whether the column may be NULL
 */
record ColumnType(Kind kind, long capacity, boolean padded, Comparison comparison, boolean unicode, boolean nullable) {
    enum Kind {
        NUMBER,
        TEXT,
        BYTES,
        /** Types that this class does not compare, such as times. */
        OTHER
    }

    /** How a database compares texts, from the weakest comparison to the strictest. */
    enum Comparison {
        IGNORES_CASE,
        /** The database's default comparison. */
        DEFAULT,
        /** Compares code points, so that upper and lower case differ, and so do letters with and without accents. */
        BINARY
    }

    private static final Pattern DEFINITION = Pattern.compile(
            "(character varying|character large object|binary varying|binary large object|double precision|\\w+)"
                    + "\\s*(?:\\(\\s*(\\d+)\\s*(?:,\\s*(\\d+)\\s*)?[^)]*\\))?(.*)",
            Pattern.DOTALL);
    private static final Pattern COLLATION = Pattern.compile("\\bcollate\\s*=?\\s*\"?(\\w+)");
    /**
     * Character sets that contain all of Unicode. In other sets, the database replaces missing characters by question
     * marks.
     */
    private static final Set<String> UNICODE = Set.of("utf8mb4", "utf16", "utf16le", "utf32", "gb18030");

    /** The collations of PostgreSQL that compare code points. The names of MySQL's end with {@code _bin}. */
    private static final Set<String> CODE_POINTS = Set.of("c", "posix", "ucs_basic", "pg_c_utf8");

    private static final long FLOAT_EXACT = 1L << 24;
    private static final long DOUBLE_EXACT = 1L << 53;
    private static final int LONG_DIGITS = 19;

    /**
     * @param definition the column's definition without its name, for example
     *     {@code VARCHAR(64) COLLATE ascii_bin NOT NULL}
     */
    static ColumnType parse(String definition) {
        String text = definition.strip().toLowerCase(Locale.ROOT);
        Matcher matcher = DEFINITION.matcher(text);
        if (!matcher.matches()) {
            return new ColumnType(Kind.OTHER, 0, false, Comparison.DEFAULT, false, true);
        }
        String type = matcher.group(1);
        long length = matcher.group(2) == null
                ? -1
                : new BigInteger(matcher.group(2)).min(max()).longValue();
        long scale = matcher.group(3) == null ? 0 : Long.parseLong(matcher.group(3));
        String rest = matcher.group(4);
        Kind kind = kind(type);
        Matcher collation = COLLATION.matcher(rest);
        String name = collation.find() ? collation.group(1) : "";
        return new ColumnType(
                kind,
                kind == Kind.NUMBER ? largest(type, length, scale, rest.contains("unsigned")) : longest(type, length),
                type.equals("char") || type.equals("character"),
                comparison(type, name),
                UNICODE.contains(name.split("_", 2)[0]),
                !rest.contains("not null") && !rest.contains("primary key"));
    }

    /** Returns the definitions of columns in their order, by their names in lower case. */
    static Map<String, String> byName(List<Map.Entry<String, String>> columns) {
        Map<String, String> all = new LinkedHashMap<>();
        columns.forEach(column -> all.put(column.getKey().toLowerCase(Locale.ROOT), column.getValue()));
        return all;
    }

    private static Comparison comparison(String type, String collation) {
        if (type.equals("varchar_ignorecase")) {
            return Comparison.IGNORES_CASE;
        }
        return collation.endsWith("_bin") || CODE_POINTS.contains(collation) ? Comparison.BINARY : Comparison.DEFAULT;
    }

    private static BigInteger max() {
        return BigInteger.valueOf(Long.MAX_VALUE);
    }

    private static Kind kind(String type) {
        return switch (type) {
            case "tinyint",
                    "smallint",
                    "mediumint",
                    "int",
                    "integer",
                    "bigint",
                    "decimal",
                    "dec",
                    "numeric",
                    "float",
                    "real",
                    "double",
                    "double precision" -> Kind.NUMBER;
            case "char",
                    "character",
                    "varchar",
                    "character varying",
                    "varchar_ignorecase",
                    "tinytext",
                    "text",
                    "mediumtext",
                    "longtext",
                    "clob",
                    "character large object" -> Kind.TEXT;
            case "binary",
                    "varbinary",
                    "binary varying",
                    "bytea",
                    "tinyblob",
                    "blob",
                    "mediumblob",
                    "longblob",
                    "binary large object" -> Kind.BYTES;
            default -> Kind.OTHER;
        };
    }

    private static long largest(String type, long digits, long scale, boolean unsigned) {
        long signed = switch (type) {
            case "tinyint" -> Byte.MAX_VALUE;
            case "smallint" -> Short.MAX_VALUE;
            case "mediumint" -> (1L << 23) - 1;
            case "int", "integer" -> Integer.MAX_VALUE;
            case "float", "real" -> FLOAT_EXACT;
            case "double", "double precision" -> DOUBLE_EXACT;
            case "decimal", "dec", "numeric" -> decimal(digits < 0 ? 10 : digits - scale);
            default -> Long.MAX_VALUE;
        };
        boolean whole = type.endsWith("int") || type.equals("integer");
        return unsigned && whole && signed < Long.MAX_VALUE ? 2 * signed + 1 : signed;
    }

    private static long decimal(long digits) {
        return digits >= LONG_DIGITS
                ? Long.MAX_VALUE
                : BigInteger.TEN.pow((int) digits).longValue() - 1;
    }

    private static long longest(String type, long length) {
        return switch (type) {
            case "tinytext", "tinyblob" -> (1L << 8) - 1;
            case "text", "blob" -> (1L << 16) - 1;
            case "mediumtext", "mediumblob" -> (1L << 24) - 1;
            case "longtext", "longblob" -> (1L << 32) - 1;
            case "char", "character", "binary" -> Math.max(1, length);
            default -> length < 0 ? Long.MAX_VALUE : length;
        };
    }

    /**
     * Whether this column can replace the wanted one: it stores all values that the wanted column stores, and keeps
     * different values different.
     */
    boolean serves(ColumnType wanted) {
        return wanted.kind == Kind.OTHER
                || (kind == wanted.kind
                        && capacity >= wanted.capacity
                        && (nullable || !wanted.nullable)
                        && (kind != Kind.TEXT || servesText(wanted)));
    }

    private boolean servesText(ColumnType wanted) {
        return comparison.compareTo(wanted.comparison) >= 0
                && (unicode || !wanted.unicode)
                && (!padded || wanted.padded);
    }
}
