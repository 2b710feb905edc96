package io.coordkit.ctl.settings;

import io.coordkit.ConfigurationException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/** Converts YAML to full keys such as {@code a.b[0]}. It builds no objects, so values stay as they are written. */
final class YamlDocuments {
    /** A variable that Maven replaces when it builds the application. YAML allows it only in quotes. */
    private static final Pattern MAVEN_VARIABLE = Pattern.compile("(?m)(?<=[:-] )@[\\w.-]+@(?=[ \\t]*(#.*)?$)");

    /**
     * Stands before each such variable while the text is parsed, so that no value begins with {@code @}. Quotes would
     * change a longer value that only contains the pattern. Random, so that no file contains it.
     */
    private static final String MARKER = UUID.randomUUID().toString();

    /** Aliases can repeat a part of the file without end. */
    private static final int MAX_NODES = 100_000;

    private static final int DEEPEST = 50;

    private final String file;
    private final boolean skipsNulls;
    private int nodes;

    private YamlDocuments(String file, boolean skipsNulls) {
        this.file = file;
        this.skipsNulls = skipsNulls;
    }

    static List<Map<String, String>> parse(String file, String text) {
        return parse(new YamlDocuments(file, false), text);
    }

    /** JSON is YAML, except for tabs and escaped slashes. In Spring's JSON, null leaves the value to other sources. */
    static Map<String, String> parseJson(String name, String text) {
        String yaml = text.replace('\t', ' ').replaceAll("(\\\\\\\\)|\\\\(/)", "$1$2");
        return parse(new YamlDocuments(name, true), yaml).get(0);
    }

    private static List<Map<String, String>> parse(YamlDocuments reader, String text) {
        List<Map<String, String>> documents = new ArrayList<>();
        String marked = MAVEN_VARIABLE.matcher(text).replaceAll(MARKER + "$0");
        try {
            for (Node root : new Yaml().composeAll(new StringReader(marked))) {
                if (!(root instanceof MappingNode) && !root.getTag().equals(Tag.NULL)) {
                    throw reader.refusal(root.getStartMark(), "there must be keys with values, such as 'uri: ...'");
                }
                Map<String, String> values = new TreeMap<>();
                reader.flatten("", root, 0, values);
                documents.add(values);
            }
        } catch (YAMLException | NumberFormatException e) { // not passed on, because it quotes the line
            throw reader.refusal(
                    e instanceof MarkedYAMLException placed ? placed.getProblemMark() : null,
                    "this is not valid YAML. Indent with spaces, and put values with special characters in quotes");
        }
        return documents;
    }

    private void flatten(String key, Node node, int depth, Map<String, String> values) {
        if (++nodes > MAX_NODES || depth > DEEPEST) {
            throw refusal(node.getStartMark(), "there are too many values, or an alias contains itself");
        }
        if (node instanceof ScalarNode scalar) {
            boolean isNull = scalar.getTag().equals(Tag.NULL);
            if (!isNull || !skipsNulls) {
                values.put(key, isNull ? "" : text(scalar));
            }
        } else if (node instanceof SequenceNode list) {
            for (int i = 0; i < list.getValue().size(); i++) {
                flatten(key + "[" + i + "]", list.getValue().get(i), depth + 1, values);
            }
        } else if (node instanceof MappingNode map) {
            entries(map, depth)
                    .forEach((name, value) ->
                            flatten(key.isEmpty() ? name : key + "." + name, value, depth + 1, values));
        }
    }

    /** Returns the entries of a map, with those that it takes from others by {@code <<}. */
    private Map<String, Node> entries(MappingNode map, int depth) {
        Set<String> own = new HashSet<>();
        Map<String, Node> entries = new TreeMap<>();
        for (NodeTuple entry : map.getValue()) {
            Node value = entry.getValueNode();
            if (entry.getKeyNode().getTag().equals(Tag.MERGE)) {
                for (Node other : value instanceof SequenceNode list ? list.getValue() : List.of(value)) {
                    if (!(other instanceof MappingNode merged) || ++nodes > MAX_NODES || depth > DEEPEST) {
                        throw refusal(other.getStartMark(), "'<<' must refer to another map");
                    }
                    entries(merged, depth + 1).forEach(entries::putIfAbsent);
                }
            } else if (entry.getKeyNode() instanceof ScalarNode name) {
                if (!own.add(text(name))) {
                    throw refusal(name.getStartMark(), "this key appears twice. Remove one of the two");
                }
                entries.put(text(name), value);
            }
        }
        return entries;
    }

    private static String text(ScalarNode scalar) {
        return scalar.getValue().replace(MARKER, "");
    }

    private ConfigurationException refusal(@Nullable Mark position, String reason) {
        return new ConfigurationException(
                file + (position == null ? "" : ", line " + (position.getLine() + 1)) + ": " + reason);
    }
}
