package io.coordkit.ctl.settings;

import io.coordkit.ConfigurationException;
import io.coordkit.config.internal.ConfigText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/** Reads a properties or YAML file. Messages never quote the file, because any line may contain a password. */
final class SettingFile {
    private static final Pattern NEXT_DOCUMENT = Pattern.compile("(?m)^[#!]---[ \\t]*$");
    private static final Pattern NESTED_KEY = Pattern.compile("(?m)^(coordkit|spring):[ \\t]*(#.*)?$");

    private SettingFile() {}

    /**
     * Returns the documents of a file, each with full keys. Without a known ending, the content decides the format.
     *
     * @param ending counts in place of the file's own, unless it is empty
     */
    static List<Map<String, String>> read(Path file, String ending) {
        String text = ConfigText.read(file);
        String name = (file + ending).toLowerCase(Locale.ROOT);
        if (name.endsWith(".xml")) {
            throw new ConfigurationException("coordctl cannot read " + file + ". Convert it to properties or YAML");
        }
        boolean isYaml = name.endsWith(".yml")
                || name.endsWith(".yaml")
                || (!name.endsWith(".properties") && NESTED_KEY.matcher(text).find());
        return isYaml ? YamlDocuments.parse(file.toString(), text) : properties(file, text);
    }

    private static List<Map<String, String>> properties(Path file, String text) {
        List<Map<String, String>> documents = new ArrayList<>();
        for (String document : NEXT_DOCUMENT.split(text, -1)) {
            documents.add(ConfigText.properties(file, document));
        }
        return documents;
    }
}
