package io.coordkit.samples.config;

import io.coordkit.samples.data.InputFiles;
import io.coordkit.samples.service.StartupException;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.PropertiesDefaultProvider;

/**
 * The options in a properties file in UTF-8, such as {@code lock-ttl = PT5S}. Rejects the mistakes that {@link
 * Properties} and picocli accept silently. A message names the line but never quotes it, because even a key may be a
 * stray password.
 */
final class FileDefaults implements Source {
    /** Other escapes are not accepted, because they would change a Windows path such as {@code C:\data\new}. */
    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:[\\\\:=#! ]|u\\p{XDigit}{4})");

    private final String name;
    private final CommandSpec program;
    private final Properties values = new Properties();
    private final PropertiesDefaultProvider defaults = new PropertiesDefaultProvider(values);
    private final Map<String, Integer> lineNumbers = new HashMap<>();

    /** @throws StartupException if the file cannot be read, or a line has a mistake */
    FileDefaults(Path file, CommandSpec program) {
        this.name = "configuration file " + file;
        this.program = program;
        try {
            InputFiles.check(name, file);
            int number = 0;
            List<String> lines =
                    Files.readString(file).replaceFirst("^\uFEFF", "").lines().toList();
            for (String line : lines) {
                add(++number, line);
            }
        } catch (CharacterCodingException e) {
            throw new StartupException(name + " is not valid UTF-8; save it as UTF-8 text", e);
        } catch (IOException e) {
            throw new StartupException(name + " cannot be read: " + e, e);
        }
    }

    private void add(int number, String line) throws IOException {
        if (line.isBlank() || "#!".indexOf(line.strip().charAt(0)) >= 0) {
            return;
        }
        if (line.indexOf('\0') >= 0) {
            throw new StartupException(name + " is not valid UTF-8; save it as UTF-8 text");
        }
        if (ESCAPE.matcher(line).replaceAll("").contains("\\")) {
            throw refusal(number, "has a single backslash. Write each backslash twice, as in C:\\\\data");
        }
        Properties entry = new Properties();
        entry.load(new StringReader(line));
        String key = entry.stringPropertyNames().iterator().next();
        String value = entry.getProperty(key).replaceAll("^\\h+|(?<!\\h)\\h++$", "");
        if (!program.optionsMap().containsKey("--" + key)
                || List.of("help", PlaceFlags.FILE).contains(key)) {
            throw refusal(
                    number,
                    "sets no option. Write NAME = VALUE, with a name from --help in lower case and without '--'."
                            + " Passwords belong in environment variables");
        }
        if (value.isEmpty()) {
            throw refusal(number, "has no value for '" + key + "'. Remove the line to use the default");
        }
        if (value.startsWith("\"") || value.startsWith("'")) {
            throw refusal(number, "has quotes, which would be part of the value of '" + key + "'. Remove them");
        }
        Integer earlier = lineNumbers.putIfAbsent(key, number);
        if (earlier != null) {
            throw refusal(number, "sets '" + key + "' again, after line " + earlier);
        }
        values.setProperty(key, value);
    }

    private StartupException refusal(int line, String what) {
        return new StartupException(name + ": line " + line + " " + what);
    }

    @Override
    public Optional<String> value(String option) {
        try {
            return Optional.ofNullable(defaults.defaultValue(program.findOption("--" + option)));
        } catch (Exception e) {
            throw new IllegalStateException("picocli cannot look up --" + option + " in the " + name, e);
        }
    }

    @Override
    public String place(String option) {
        return name + ", line " + lineNumbers.get(option);
    }
}
