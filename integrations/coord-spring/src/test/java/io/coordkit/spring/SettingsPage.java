package io.coordkit.spring;

import io.coordkit.config.internal.DeclaredSettings;
import io.coordkit.config.internal.Setting;
import io.coordkit.config.internal.SettingTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Writes the tables of the page on settings, and Spring's metadata, from the declarations: {@code make settings}. */
public final class SettingsPage {
    private static final String PAGE = "docs/reference/settings.md";
    private static final String METADATA =
            "integrations/coord-spring/src/main/resources/META-INF/spring-configuration-metadata.json";
    private static final Pattern TABLE = Pattern.compile("(?m)^(\\| Key .*\n.*\n)(\\|.*\n)*");
    private static final String MAP = "java.util.Map<java.lang.String,java.lang.String>";
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");
    private static final Map<String, String> JAVA_TYPES = Map.of(
            "duration", "java.time.Duration",
            "number", "java.lang.Long",
            "boolean", "java.lang.Boolean",
            "list", "java.util.List<java.lang.String>");

    private SettingsPage() {}

    private static String javaType(Setting<?> setting) {
        return JAVA_TYPES.getOrDefault(setting.help().type(), "java.lang.String");
    }

    /** The meaning without Markdown. */
    private static String description(Setting<?> setting) {
        return setting.help()
                .meaning()
                .replaceAll("\\[([^]]+)]\\([^)]+\\)", "$1")
                .replaceAll("`|\\*\\*", "");
    }

    /** The right content of the files, by their paths below the directory of the project. */
    static Map<String, String> files(Path root) throws IOException {
        return Map.of(PAGE, page(Files.readString(root.resolve(PAGE)).replace("\r", "")), METADATA, metadata());
    }

    private static String page(String old) {
        Iterator<SettingTable> tables = DeclaredSettings.TABLES.iterator();
        IdentityHashMap<Setting<?>, String> links = new IdentityHashMap<>();
        String page = TABLE.matcher(old).replaceAll(table -> {
            String heading =
                    old.substring(old.lastIndexOf("# ", table.start()) + 2).split("\n", 2)[0];
            String anchor = heading.toLowerCase(Locale.ROOT).replace(' ', '-');
            return Matcher.quoteReplacement(table.group(1) + rows(tables.next(), anchor, links));
        });
        if (tables.hasNext()) {
            throw new IllegalStateException(PAGE + " needs the head of a table for each declared one");
        }
        return page;
    }

    /** @param links where each setting was first shown. Later tables only refer to that place */
    private static String rows(SettingTable table, String anchor, IdentityHashMap<Setting<?>, String> links) {
        StringBuilder text = new StringBuilder();
        Map<String, String> shared = new LinkedHashMap<>();
        table.rows().forEach((key, setting) -> {
            String link = links.putIfAbsent(setting, "[`" + key.replaceFirst("\\.[^.]+$", "") + "`](#" + anchor + ")");
            Setting.Help help = setting.help();
            if (link == null) {
                text.append(row("`" + key + "`", help.type(), help.byDefault(), help.range(), help.meaning()));
            } else {
                shared.merge(link, "`" + key + "`", (keys, next) -> keys + ", " + next);
            }
        });
        shared.forEach((link, keys) -> text.append(row(keys, "", "", "", "As in " + link)));
        return text.toString();
    }

    private static String row(String... cells) {
        return ("| " + String.join(" | ", cells) + " |\n").replace("  ", " ");
    }

    /** Spring's format has no place for keys with a name in the middle. So they are described at the map that has the names. */
    private static String metadata() {
        List<String> properties = new ArrayList<>();
        List<String> hints = new ArrayList<>();
        Map<String, List<String>> inMaps = new LinkedHashMap<>();
        DeclaredSettings.all().forEach((key, row) -> {
            if (!key.contains("<")) {
                properties.add(property(key, javaType(row), row));
                hints.addAll(hint(key, row.help()));
            } else if (key.indexOf('>') == key.length() - 1) {
                properties.add(property(key.replaceFirst("\\.<.*", ""), MAP, row));
                hints.addAll(hint(key.replaceFirst("<.*", "values"), row.help()));
            } else {
                String[] mapAndRest = key.split("\\.(?=<)", 2);
                inMaps.computeIfAbsent(mapAndRest[0], first -> new ArrayList<>())
                        .add(mapAndRest[1] + ": " + sentences(row));
            }
        });
        inMaps.forEach((key, rows) -> properties.add(property(key, MAP, "", String.join(" ", rows))));
        return "{\n  \"properties\": [\n    " + String.join(",\n    ", properties) + "\n  ],\n  \"hints\": [\n    "
                + String.join(",\n    ", hints) + "\n  ]\n}\n";
    }

    private static String property(String key, String type, Setting<?> row) {
        String value = String.valueOf(row.defaultText());
        boolean isValue = row.help().byDefault().equals("`" + value + "`");
        String json = row.help().type().matches("number|boolean") ? value : quoted(value);
        return property(key, type, isValue ? ", \"defaultValue\": " + json : "", sentences(row));
    }

    private static String property(String key, String type, String defaultValue, String description) {
        return "{\"name\": " + quoted(key) + ", \"type\": " + quoted(type) + defaultValue + ", \"description\": "
                + quoted(description) + "}";
    }

    private static String sentences(Setting<?> row) {
        return description(row).replaceFirst("(?<!\\.)$", ".");
    }

    private static List<String> hint(String key, Setting.Help row) {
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
        for (Map.Entry<String, String> file : files(Path.of("")).entrySet()) {
            Files.writeString(Path.of(file.getKey()), file.getValue());
        }
    }
}
