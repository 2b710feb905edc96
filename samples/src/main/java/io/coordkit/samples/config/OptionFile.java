package io.coordkit.samples.config;

import io.coordkit.samples.data.TextFile;
import io.coordkit.samples.service.Shown;
import io.coordkit.samples.service.StartupException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A properties file with options, one in each line: {@code lock-ttl = PT5S}. A colon can replace the equals sign. Lines
 * that begin with {@code #}, {@code ;} or {@code !} are comments.
 *
 * <p>The case of names does not matter, and neither do underscores or dots instead of hyphens. A backslash is an ordinary
 * character, so Windows paths need no second one. Quotes around a value are removed.
 */
final class OptionFile implements Source {
    private static final Pattern ENTRY = Pattern.compile("(?U)\\s*(?:--)?([\\w.-]+)\\s*[=:]\\s*(.*?)\\s*");
    private static final Pattern QUOTED = Pattern.compile("([\"'])(.*)\\1");

    private final Path file;
    private final Map<String, Entry> entries = new HashMap<>();

    private record Entry(String value, int line) {}

    private OptionFile(Path file) {
        this.file = file;
    }

    /** @throws StartupException if the file cannot be read, or a line is malformed; the message names the line */
    static OptionFile read(Path path) {
        OptionFile file = new OptionFile(path);
        List<String> lines = TextFile.read(path, "configuration", "UTF-8 text", Optional.empty())
                .lines()
                .toList();
        for (int number = 1; number <= lines.size(); number++) {
            String line = lines.get(number - 1).strip();
            if (!line.isEmpty() && "#;!".indexOf(line.charAt(0)) < 0) {
                file.add(line, number);
            }
        }
        return file;
    }

    private void add(String line, int number) {
        if (line.indexOf(TextFile.UNREADABLE) >= 0) {
            throw refusal(number, "has a character that cannot be read. Save the file as UTF-8");
        }
        Matcher matcher = ENTRY.matcher(line);
        if (!matcher.matches()) {
            throw refusal(number, "must look like NAME = VALUE"); // without the line, which may contain a secret
        }
        String name = matcher.group(1).toLowerCase(Locale.ROOT).replaceAll("[._]", "-");
        Matcher quoted = QUOTED.matcher(matcher.group(2));
        String value = quoted.matches() ? quoted.group(2) : matcher.group(2);
        if (value.isEmpty()) {
            throw refusal(number, "has no value for " + Shown.quoted(name) + ". Remove the line to use the default");
        }
        Entry earlier = entries.putIfAbsent(name, new Entry(value, number));
        if (earlier != null) {
            throw refusal(number, "sets " + Shown.quoted(name) + " again, after line " + earlier.line());
        }
    }

    /**
     * Rejects names that are not options of the program.
     *
     * @param options the names of its options, without dashes at the beginning
     */
    void check(List<String> options) {
        entries.forEach((name, entry) -> {
            if (!options.contains(name)) {
                boolean isSecret = name.contains("password") || name.contains("secret");
                throw refusal(
                        entry.line(),
                        "has the name " + Shown.quoted(name) + ", which is no option"
                                + (isSecret ? ". Set secrets in environment variables; see --help" : "; see --help"));
            }
        });
    }

    private StartupException refusal(int line, String what) {
        return new StartupException("configuration file " + file + ": line " + line + " " + what);
    }

    @Override
    public Optional<String> value(String option) {
        return Optional.ofNullable(entries.get(option)).map(Entry::value);
    }

    @Override
    public String place(String option) {
        Entry entry = entries.get(option);
        return "configuration file " + file + (entry == null ? "" : ", line " + entry.line());
    }
}
