package io.coordkit.ctl.settings;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.ConfigurationException;
import java.io.StringReader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.DuplicateKeyException;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/** Passes YAML to Spring Boot's parser, which has no limits, and whose errors quote lines with passwords. */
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
    private int nodes;

    private YamlDocuments(String file) {
        this.file = file;
    }

    /** Returns the documents, with full keys such as {@code a.b[0]}. */
    static List<Map<String, String>> parse(String file, String text) {
        YamlDocuments reader = new YamlDocuments(file);
        String marked = MAVEN_VARIABLE.matcher(text).replaceAll(MARKER + "$0");
        try {
            for (Node root : new Yaml().composeAll(new StringReader(marked))) {
                if (!(root instanceof MappingNode) && !root.getTag().equals(Tag.NULL)) {
                    throw reader.refusal(root.getStartMark(), "there must be keys with values, such as 'uri: ...'");
                }
                reader.count(root, 0);
            }
            return SettingFile.parse(new YamlPropertySourceLoader(), marked.getBytes(UTF_8)).stream()
                    .map(YamlDocuments::unmarked)
                    .toList();
        } catch (DuplicateKeyException e) {
            throw reader.refusal(e.getProblemMark(), "this key appears twice. Remove one of the two");
        } catch (YAMLException | IllegalArgumentException | ClassCastException e) { // the last two for a wrong tag
            throw reader.refusal(
                    e instanceof MarkedYAMLException placed ? placed.getProblemMark() : null,
                    "this is not valid YAML. Indent with spaces, and put values with special characters in quotes");
        }
    }

    private void count(Node node, int depth) {
        if (++nodes > MAX_NODES || depth > DEEPEST) {
            throw refusal(node.getStartMark(), "there are too many values, or an alias contains itself");
        }
        if (node instanceof SequenceNode list) {
            list.getValue().forEach(element -> count(element, depth + 1));
        } else if (node instanceof MappingNode map) {
            for (NodeTuple entry : map.getValue()) {
                if (entry.getKeyNode().getTag().equals(Tag.NULL)) {
                    throw refusal(entry.getKeyNode().getStartMark(), "this key is empty or null. Put it in quotes");
                }
                count(entry.getKeyNode(), depth + 1);
                count(entry.getValueNode(), depth + 1);
            }
        }
    }

    private static Map<String, String> unmarked(Map<String, String> document) {
        Map<String, String> values = new HashMap<>();
        document.forEach((key, value) -> values.put(key.replace(MARKER, ""), value.replace(MARKER, "")));
        return values;
    }

    private ConfigurationException refusal(@Nullable Mark position, String reason) {
        return new ConfigurationException(
                file + (position == null ? "" : ", line " + (position.getLine() + 1)) + ": " + reason);
    }
}
