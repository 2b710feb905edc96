package io.coordkit.ctl.settings;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import io.coordkit.ConfigurationException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Collects the sources that win over all files, in the order of Spring Boot. */
final class OverridingSources {
    private static final String JSON = "spring.application.json";

    /** In Spring Boot 4.2, a null in that JSON empties the value. In 3.5, it leaves the value to other sources. */
    private static final String NULLS = "json-nulls";

    /** Start scripts pass variables such as {@code JAVA_OPTS} to the application. Java itself does not read them. */
    private static final Pattern OF_SCRIPTS =
            Pattern.compile("(?!COORDCTL_|MAVEN_|GRADLE_|JAVA_TOOL_|JDK_JAVA_|_JAVA_)\\w*(OPTS|OPTIONS|ARGS)");

    private static final Pattern OPTION = Pattern.compile("(?<!\\S)[\"']?(?:-D|--(?=\\w+\\.))([^\\s=]+)=(\\S*)");

    private OverridingSources() {}

    /** @param assigned the values from the command line */
    static List<ConfigSource> of(Map<String, String> assigned, Map<String, String> variables, Set<String> ignored) {
        List<ConfigSource> sources = new ArrayList<>(List.of(ConfigSource.of("command line", assigned)));
        new TreeMap<>(variables).forEach((name, text) -> {
            if (OF_SCRIPTS.matcher(name).matches() && !ignored.contains(name)) {
                Map<String, String> options = new HashMap<>();
                OPTION.matcher(text).results().forEach(option -> options.put(option.group(1), option.group(2)));
                sources.add(ConfigSource.shared(name, options, false)
                        .possible(new ConfigSource.Doubt(name, "give that value with --set, or in COORDCTL_OPTS")));
            }
        });
        // These include the options in JAVA_TOOL_OPTIONS and JDK_JAVA_OPTIONS, which the application gets too.
        Map<String, String> properties = new HashMap<>();
        System.getProperties().stringPropertyNames().forEach(key -> properties.put(key, System.getProperty(key, "")));
        int positionOfJson = sources.size();
        sources.add(ConfigSource.shared("system property", properties, false));
        sources.add(ConfigSource.shared("variable", variables, true));
        new ConfigSources(List.copyOf(sources), List.of())
                .raw(JSON)
                .filter(text -> !text.isBlank())
                .ifPresent(text -> sources.addAll(positionOfJson, json(text, ignored)));
        return sources;
    }

    /** Spring's own reader would use Gson here, which turns the port 6379 into 6379.0. */
    private static List<ConfigSource> json(String text, Set<String> ignored) {
        String name = RelaxedKeys.variable(JSON);
        if (!text.strip().startsWith("{")) {
            throw new ConfigurationException(name + " must be a JSON object");
        }
        Map<String, String> values = new HashMap<>();
        Map<String, String> nulls = new HashMap<>();
        try (JsonParser parser = new JsonFactory().createParser(text)) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token.isScalarValue()) {
                    String key = key(parser.getParsingContext()).replaceFirst("^\\.", "");
                    if (token != JsonToken.VALUE_NULL) {
                        values.put(key, parser.getText());
                    } else if (!ignored.contains(NULLS)) {
                        nulls.put(key, "");
                    }
                }
            }
        } catch (IOException e) { // not passed on, because it quotes the text
            throw new ConfigurationException(name + " is not valid JSON. Put keys and texts in double quotes");
        }
        return List.of(
                ConfigSource.of(name, values),
                ConfigSource.of("A null in " + name, nulls)
                        .possible(new ConfigSource.Doubt(NULLS, "give an empty value with --set")));
    }

    private static String key(JsonStreamContext place) {
        if (place.inRoot()) {
            return "";
        }
        return key(place.getParent())
                + (place.inArray() ? "[" + place.getCurrentIndex() + "]" : "." + place.getCurrentName());
    }
}
