package io.coordkit.codec;

import java.math.BigDecimal;
import java.math.MathContext;
import java.time.ZonedDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the names and numbers in JSON texts. Numbers are compared by their decimal values. */
final class JsonTokens {
    /** Numbers with more characters are ignored. Jackson rejects them, and {@link BigDecimal} would be slow on them. */
    private static final int MAX_DIGITS = 1000;

    private static final Pattern NUMBER = Pattern.compile("-?\\d++(\\.\\d++)?([eE][+-]?\\d{1,9})?");
    private static final Pattern TOKEN =
            Pattern.compile("\"(?<text>(?:[^\"\\\\]++|\\\\.)*+)\"(?<colon>\\s*+:)?|(?:-?\\d[\\d.eE+-]*+)|[{}]");

    private static final Pattern FILLED = Pattern.compile("\\s*+[\\[{]\\s*+[^\\]}]");

    /**
     * A number in a JSON text, and where it was found.
     *
     * @param path the names of the properties that lead to the number, outermost first. For the property {@code cents}
     *     inside the property {@code price}, this is {@code [price, cents]}
     */
    private record Named(List<String> path, BigDecimal number) {}

    private JsonTokens() {}

    /** Returns the names of the members of all objects. */
    static Set<String> names(String json) {
        Set<String> names = new HashSet<>();
        for (Matcher token = TOKEN.matcher(json); token.find(); ) {
            if (token.group("colon") != null) {
                names.add(token.group("text"));
            }
        }
        return names;
    }

    /**
     * Whether each array and object that was sent with contents still has some. Members that the reader does not know
     * do not count.
     *
     * @param read the JSON of the object that was read from {@code sent}
     */
    static boolean keepsContents(String sent, String read) {
        Map<String, Integer> before = filledMembers(sent);
        return filledMembers(read).entrySet().stream()
                .allMatch(after -> after.getValue() >= before.getOrDefault(after.getKey(), 0));
    }

    /** Counts for each name how often its value is an array or an object with contents. */
    private static Map<String, Integer> filledMembers(String json) {
        Map<String, Integer> counts = new HashMap<>();
        Matcher filled = FILLED.matcher(json);
        for (Matcher token = TOKEN.matcher(json); token.find(); ) {
            if (token.group("colon") != null) {
                counts.merge(
                        token.group("text"),
                        filled.region(token.end(), json.length()).lookingAt() ? 1 : 0,
                        Integer::sum);
            }
        }
        return counts;
    }

    /** Returns the text with one notation for equal numbers. For example, 19.0 and 1.9e1 become 19. */
    static String normalized(String json) {
        return TOKEN.matcher(json)
                .replaceAll(token -> decimal(token.group())
                        .map(number ->
                                number.scale() < 0 && number.scale() > -30 ? number.toPlainString() : number.toString())
                        .orElse("$0"));
    }

    /** Returns the text with each time in UTC. */
    static String withInstants(String json) {
        return TOKEN.matcher(json).replaceAll(token -> {
            try {
                return '"'
                        + ZonedDateTime.parse(token.group().replace("\"", ""))
                                .toInstant()
                                .toString()
                        + '"';
            } catch (DateTimeParseException e) {
                return "$0";
            }
        });
    }

    /**
     * Finds a number that a Java type has rounded. Other differences do not count, because two versions of a class may
     * have other properties, or compute them in other ways.
     *
     * @param read the JSON of the object that was read from {@code sent}
     * @return the names of the members around it, which may be keys of maps
     */
    static Optional<List<String>> rounded(String sent, String read) {
        if (sent.equals(read)) {
            return Optional.empty();
        }
        Map<Named, Integer> surplus = new LinkedHashMap<>();
        numbers(sent).forEach(number -> surplus.merge(number, 1, Integer::sum));
        numbers(read).forEach(number -> surplus.merge(number, -1, Integer::sum));
        Map<List<String>, Set<Number>> appeared = new HashMap<>();
        surplus.forEach((named, count) -> {
            if (count < 0) {
                appeared.computeIfAbsent(named.path(), path -> new HashSet<>())
                        .addAll(List.of(
                                named.number().doubleValue(), named.number().floatValue()));
            }
        });
        return surplus.entrySet().stream()
                .filter(entry -> entry.getValue() > 0)
                .map(Map.Entry::getKey)
                .filter(named -> isRounded(named.number(), appeared.getOrDefault(named.path(), Set.of())))
                .map(Named::path)
                .findFirst();
    }

    private static boolean isRounded(BigDecimal sent, Set<Number> appeared) {
        double wide = sent.doubleValue();
        if (appeared.contains(wide)) {
            return !denotes(sent, wide);
        }
        float narrow = sent.floatValue();
        boolean isWrappedByte = wide > Byte.MAX_VALUE && wide < 256 && appeared.contains(wide - 256);
        return isWrappedByte || (appeared.contains(narrow) && !denotes(sent, narrow));
    }

    /** Other languages write a double with more digits than it needs, such as 0.10000000000000001 for 0.1. */
    private static boolean denotes(BigDecimal sent, double binary) {
        return Double.isFinite(binary)
                && new BigDecimal(binary)
                                .round(new MathContext(sent.precision()))
                                .compareTo(sent)
                        == 0;
    }

    private static List<Named> numbers(String json) {
        List<Named> numbers = new ArrayList<>();
        Deque<String> path = new ArrayDeque<>();
        for (Matcher token = TOKEN.matcher(json); token.find(); ) {
            if (token.group("colon") != null) {
                path.pollLast();
                path.add(token.group("text"));
            } else if (token.group().equals("{")) {
                path.add("");
            } else if (token.group().equals("}")) {
                path.pollLast();
            } else {
                // Jackson reads numbers from strings too, and writes an overflow as a string.
                String text = Objects.requireNonNullElse(token.group("text"), token.group());
                decimal(text.replace("Infinity", "9e999999"))
                        .ifPresent(number -> numbers.add(new Named(List.copyOf(path), number)));
            }
        }
        return numbers;
    }

    private static Optional<BigDecimal> decimal(String text) {
        return text.length() <= MAX_DIGITS && NUMBER.matcher(text).matches()
                ? Optional.of(new BigDecimal(text).stripTrailingZeros())
                : Optional.empty();
    }
}
