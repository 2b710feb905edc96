package io.coordkit.spring;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads {@code docs/reference/settings.md}, the one place that describes the settings, and writes the starter's files from it.
 * Java runs this file without a build; see {@link #COMMAND}.
 */
public final class SettingsPage {
    static final String COMMAND =
            "java integrations/coord-spring-boot-starter/src/test/java/io/coordkit/spring/SettingsPage.java";

    private static final String RESOURCES = "integrations/coord-spring/src/main/resources/";
    private static final String IDS = "coordkit.ids.<tag>.";
    private static final String TCC = "coordkit.tcc.";
    private static final String MAP = "java.util.Map<java.lang.String,java.lang.String>";
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");
    private static final Map<String, String> JAVA_TYPES = Map.of(
            "duration", "java.time.Duration",
            "number", "java.lang.Long",
            "boolean", "java.lang.Boolean",
            "list", "java.util.List<java.lang.String>",
            "text", "java.lang.String");

    /** A row with this meaning lists several keys. Each one copies the row with the same last part in that section. */
    private static final Pattern REFERENCE = Pattern.compile("As in (coordkit\\.\\S+)");

    private final Map<String, Row> rows = new LinkedHashMap<>();

    /** The cells of a row in the page. */
    record Row(String type, String byDefault, String range, String meaning) {
        /** The type as which the starter reads the value. */
        String kind() {
            return JAVA_TYPES.containsKey(type) ? type : "text";
        }

        String javaType() {
            return JAVA_TYPES.getOrDefault(type, "java.lang.String");
        }

        /** The meaning without Markdown. */
        String description() {
            return meaning.replaceAll("\\[([^]]+)]\\([^)]+\\)", "$1").replaceAll("`|\\*\\*", "");
        }
    }

    /** @param root the directory of the project */
    SettingsPage(Path root) throws IOException {
        for (String line : Files.readAllLines(root.resolve("docs/reference/settings.md"))) {
            if (line.startsWith("| `coordkit.")) {
                List<String> cells =
                        Stream.of(line.split("\\|", -1)).map(String::strip).toList();
                Row row = new Row(cells.get(2), cells.get(3), cells.get(4), cells.get(5));
                CODE.matcher(cells.get(1)).results().forEach(key -> add(key.group(1), row));
            }
        }
        below(TCC).forEach((key, row) -> add("coordkit.two-phase." + key, row));
    }

    private void add(String key, Row row) {
        Matcher reference = REFERENCE.matcher(row.description());
        if (reference.matches()) {
            String original = reference.group(1) + key.replaceFirst(".*\\.(worker-)?", ".");
            rows.putIfAbsent(key, Objects.requireNonNull(rows.get(original), original + " must stand before " + key));
        } else if (!key.endsWith("floor.*")) {
            rows.putIfAbsent(key, row);
        }
    }

    private Map<String, Row> below(String prefix) {
        Map<String, Row> found = new LinkedHashMap<>();
        rows.forEach((key, row) -> {
            if (key.startsWith(prefix)) {
                found.put(key.substring(prefix.length()), row);
            }
        });
        return found;
    }

    /** The rows by key, without those of floor stores. */
    Map<String, Row> rows() {
        return rows;
    }

    /** The right content of the starter's files, by their paths. */
    Map<String, String> files() {
        return Map.of(
                RESOURCES + "io/coordkit/spring/settings.properties", keys(),
                RESOURCES + "META-INF/additional-spring-configuration-metadata.json", metadata());
    }

    private String keys() {
        StringBuilder text = new StringBuilder("# Written from docs/reference/settings.md by: " + COMMAND + "\n");
        rows.forEach((key, row) -> text.append(key + "=" + row.kind() + "\n"));
        List<String> ofIds = List.copyOf(below(IDS).keySet());
        // The settings of stores are those from step to the first one of Snowflake ids.
        below(IDS).forEach((key, row) -> {
            if (ofIds.subList(ofIds.indexOf("step"), ofIds.indexOf("worker-store"))
                    .contains(key)) {
                text.append(IDS + "floor." + key + "=" + row.kind() + "\n");
            }
        });
        return text.toString();
    }

    /** Spring's format has no place for keys with a name in the middle. Editors find them in CoordkitProperties. */
    private String metadata() {
        List<String> properties = new ArrayList<>();
        List<String> hints = new ArrayList<>();
        rows.forEach((key, row) -> {
            if (!key.contains("<")) {
                properties.add(property(key, row.javaType(), row));
                hints.addAll(hint(key, row));
            } else if (key.indexOf('>') == key.length() - 1) {
                if (key.matches("coordkit\\.(outbox|sagas)\\..*")) { // CoordkitProperties lacks these parts
                    properties.add(property(key.replaceFirst("\\.<.*", ""), MAP, row));
                }
                hints.addAll(hint(key.replaceFirst("<.*", "values"), row));
            }
        });
        return "{\n  \"properties\": [\n    " + String.join(",\n    ", properties) + "\n  ],\n  \"hints\": [\n    "
                + String.join(",\n    ", hints) + "\n  ]\n}\n";
    }

    private static String property(String key, String type, Row row) {
        String value = row.byDefault().replace("`", "");
        boolean isValue = CODE.matcher(row.byDefault()).matches() && !value.startsWith("coordkit.");
        String json = row.type().matches("number|boolean") ? value : quoted(value);
        return "{\"name\": " + quoted(key) + ", \"type\": " + quoted(type)
                + (isValue ? ", \"defaultValue\": " + json : "")
                + ", \"description\": " + quoted(row.description().replaceFirst("(?<!\\.)$", ".")) + "}";
    }

    private static List<String> hint(String key, Row row) {
        String start = "{\"name\": " + quoted(key) + ", ";
        if (key.equals("coordkit.locks.require")) {
            return List.of(start + "\"providers\": [{\"name\": \"handle-as\", \"parameters\": {\"target\": "
                    + "\"java.util.List<io.coordkit.lock.LockGuarantee>\"}}]}");
        }
        List<String> values = new ArrayList<>();
        if (key.equals("coordkit.locks.uri")) {
            values.addAll(List.of("app:redis", "app:database", "app:etcd", "app:zookeeper", "memory:test"));
        } else if (row.range().contains("`jdbc:")) {
            values.add("app:database");
        }
        if (row.type().matches("name|URI")) {
            CODE.matcher(row.range())
                    .results()
                    .forEach(code -> values.add(code.group(1).replaceAll("[^ -~]", "")));
        }
        String listed = values.stream()
                .map(value -> "{\"value\": " + quoted(value) + "}")
                .collect(Collectors.joining(", "));
        String others = row.type().equals("URI") ? ", \"providers\": [{\"name\": \"any\"}]" : "";
        return values.isEmpty() ? List.of() : List.of(start + "\"values\": [" + listed + "]" + others + "}");
    }

    private static String quoted(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    /** Writes the files. The working directory must be that of the project. */
    public static void main(String[] args) throws IOException {
        for (Map.Entry<String, String> file :
                new SettingsPage(Path.of("")).files().entrySet()) {
            Files.writeString(Path.of(file.getKey()), file.getValue());
        }
    }
}
