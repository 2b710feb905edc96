package io.coordkit.console.internal.section;

import io.coordkit.internal.logging.LogText;
import io.coordkit.txn.internal.AttentionCause;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The question for one page of a {@link Section}.
 *
 * @param filters the values of {@link Section#filters}, by name. A duration is given in ISO-8601
 * @param after {@link SectionPage#next} of the previous page; empty for the first page
 * @param limit about how many rows to return, from 1 to {@value #MAX_ROWS}
 */
public record SectionQuery(Map<String, String> filters, String after, int limit) {
    public static final int MAX_ROWS = 1_000;

    /** The filter for the items of an {@link AttentionSummary.Group}. The page has no field for it. */
    public static final String CAUSE = "cause";

    public static final Duration OLDEST = Duration.ofDays(36_500);

    public SectionQuery {
        filters = Map.copyOf(filters);
        if (limit < 1 || limit > MAX_ROWS) {
            throw new IllegalArgumentException("limit must be from 1 to " + MAX_ROWS + ", was " + limit);
        }
    }

    /** Returns the value of a filter; empty if it is not set. */
    public Optional<String> filter(String name) {
        return Optional.ofNullable(filters.get(name)).filter(value -> !value.isEmpty());
    }

    public boolean isFiltered() {
        return !filters.values().stream().allMatch(String::isEmpty);
    }

    /** Whether an item of a store passes the filter {@link #CAUSE}. */
    public boolean fitsCause(Object item) {
        return filter(CAUSE)
                .map(text -> item instanceof AttentionCause.Item known
                        && known.cause().equals(text))
                .orElse(true);
    }

    /** Returns the value of a filter that must be one of the choices; an empty text if it is not set. */
    public String choice(String name, List<String> choices) {
        String value = filter(name).orElse("");
        if (!value.isEmpty() && !choices.contains(value)) {
            throw new IllegalArgumentException(
                    name + " must be one of " + String.join(", ", choices) + ", was '" + LogText.excerpt(value) + "'");
        }
        return value;
    }

    /** Returns the value of the filter {@code older-than}; empty if it is not set. */
    public Optional<Duration> olderThan() {
        return filter("older-than").map(SectionQuery::age);
    }

    private static Duration age(String text) {
        try {
            Duration age = Duration.parse(text);
            if (age.isNegative() || age.compareTo(OLDEST) > 0) {
                throw new IllegalArgumentException("older-than must be from 0 to 100 years, was " + text);
            }
            return age;
        } catch (DateTimeParseException e) {
            throw new IllegalArgumentException(
                    "older-than must be a duration such as PT5M, was '" + LogText.excerpt(text) + "'", e);
        }
    }
}
