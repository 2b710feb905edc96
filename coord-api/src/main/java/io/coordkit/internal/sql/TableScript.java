package io.coordkit.internal.sql;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The columns and keys of a table, read from the script that creates it. Names are in lower case. Immutable.
 *
 * @param columns each column's definition, such as {@code BIGINT NOT NULL}, by the column's name and in the script's
 *     order
 * @param keys the columns of each key: first those of the primary key, if there is one, then those of the unique keys
 */
record TableScript(Map<String, String> columns, List<Set<String>> keys) {
    private static final Pattern COMMENT = Pattern.compile("--[^\n]*");
    private static final Pattern CREATE =
            Pattern.compile("(?i)\\bCREATE\\s+TABLE\\s+(?:IF\\s+NOT\\s+EXISTS\\s+)?[`\"]?(\\w+)[`\"]?\\s*\\(");
    private static final Pattern KEY =
            Pattern.compile("(?i)(?:CONSTRAINT\\s+\\S+\\s+)?(PRIMARY\\s+KEY|UNIQUE)\\b[^(]*\\(([^)]*)\\)");
    private static final Pattern OTHER_KEY = Pattern.compile(
            "(?i)(?:CONSTRAINT|PRIMARY|UNIQUE|KEY|INDEX|FOREIGN|CHECK|FULLTEXT|SPATIAL)\\b.*", Pattern.DOTALL);
    private static final Pattern COLLATION = Pattern.compile("(?i)\\bCOLLATE\\s*=?\\s*(\\w+)");
    private static final Pattern TEXT =
            Pattern.compile("(?i)(?:VAR)?CHAR(?:ACTER)?\\b.*|\\w*TEXT\\b.*", Pattern.DOTALL);
    private static final Pattern INLINE_KEY = Pattern.compile("(?i)\\s*\\b(PRIMARY\\s+KEY|UNIQUE(?:\\s+KEY)?)\\b");

    /**
     * Reads the table's definition from the script. The result is empty if the script does not contain a plain
     * {@code CREATE TABLE} for this table.
     */
    static TableScript parse(String script, String table) {
        Map<String, String> columns = new LinkedHashMap<>();
        List<Set<String>> keys = new ArrayList<>();
        String text = COMMENT.matcher(script).replaceAll("");
        Matcher create = CREATE.matcher(text);
        while (create.find()) {
            if (create.group(1).equalsIgnoreCase(table)) {
                int end = closing(text, create.end());
                String options = text.substring(end).split(";", 2)[0];
                parts(text.substring(create.end(), end)).forEach(part -> add(part, options, columns, keys));
                break;
            }
        }
        return new TableScript(columns, keys);
    }

    /** Adds a column or a key to the end of the list in a {@code CREATE TABLE}. */
    static String append(String create, String part) {
        int end = closing(create, create.indexOf('(', create.lastIndexOf("CREATE TABLE")) + 1);
        return create.substring(0, end).stripTrailing() + ",\n  " + part + "\n" + create.substring(end);
    }

    private static void add(String part, String options, Map<String, String> columns, List<Set<String>> keys) {
        Matcher key = KEY.matcher(part);
        if (key.lookingAt()) {
            addKey(keys, isPrimary(key.group(1)), names(key.group(2)));
            return;
        }
        String[] words = part.split("\\s+", 2);
        if (words.length < 2 || OTHER_KEY.matcher(part).matches()) {
            return;
        }
        String name = name(words[0]);
        String definition = words[1].replaceAll("\\s+", " ");
        Matcher inline = INLINE_KEY.matcher(definition);
        if (inline.find()) {
            boolean primary = isPrimary(inline.group(1));
            addKey(keys, primary, Set.of(name));
            definition = inline.replaceFirst("") + (primary && !definition.contains("NOT NULL") ? " NOT NULL" : "");
        }
        Matcher collation = COLLATION.matcher(options);
        if (TEXT.matcher(definition).matches() && !COLLATION.matcher(definition).find() && collation.find()) {
            definition = definition.replaceFirst("^(\\w+\\s*(?:\\([^)]*\\))?)", "$1 COLLATE " + collation.group(1));
        }
        columns.put(name, definition);
    }

    private static boolean isPrimary(String key) {
        return key.toUpperCase(Locale.ROOT).startsWith("PRIMARY");
    }

    private static void addKey(List<Set<String>> keys, boolean primary, Set<String> names) {
        keys.add(primary ? 0 : keys.size(), names);
    }

    private static Set<String> names(String list) {
        Set<String> names = new TreeSet<>();
        for (String one : list.split(",", -1)) {
            names.add(name(one.strip()));
        }
        return names;
    }

    private static String name(String word) {
        return word.replaceAll("[`\"]", "").toLowerCase(Locale.ROOT);
    }

    /** The position of the parenthesis that closes the one opened just before {@code from}. */
    private static int closing(String text, int from) {
        int depth = 1;
        for (int i = from; i < text.length(); i++) {
            char c = text.charAt(i);
            depth += c == '(' ? 1 : c == ')' ? -1 : 0;
            if (depth == 0) {
                return i;
            }
        }
        return text.length();
    }

    /** Splits the text at its commas, except at commas inside parentheses. */
    private static List<String> parts(String text) {
        List<String> parts = new ArrayList<>();
        int depth = 0;
        int start = 0;
        for (int i = 0; i <= text.length(); i++) {
            char c = i < text.length() ? text.charAt(i) : ',';
            depth += c == '(' ? 1 : c == ')' ? -1 : 0;
            if (c == ',' && depth == 0) {
                parts.add(text.substring(start, i).strip());
                start = i + 1;
            }
        }
        return parts;
    }
}
