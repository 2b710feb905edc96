package io.coordkit.console.internal.web;

import io.coordkit.console.internal.section.ShownValue;
import io.coordkit.txn.internal.StoredValues;
import io.coordkit.txn.internal.StoredValues.Value;
import java.util.List;
import java.util.Map;

/** Answers the requests for the application's own data of one item. No other answer contains that data. */
final class DataViews {
    /** The page stays quick with so many characters. The download has all of them. */
    private static final int MAX_SHOWN_LENGTH = 20_000;

    private DataViews() {}

    static ConsoleResponse show(SectionCalls calls, ConsoleRequest request, String key) {
        return ConsoleResponse.json(
                200,
                Map.of(
                        "values",
                        read(calls, request, key).stream().map(DataViews::view).toList()));
    }

    static ConsoleResponse download(SectionCalls calls, ConsoleRequest request, String key, String name) {
        Value value = read(calls, request, key).stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new RefusedRequestException(404, "The item no longer has this value"));
        return new ConsoleResponse(
                200, "application/octet-stream", value.bytes().toByteArray());
    }

    private static List<Value> read(SectionCalls calls, ConsoleRequest request, String key) {
        if (!request.maySeeData()) {
            throw new RefusedRequestException(403, "This console hides the application's data");
        }
        return calls.section() instanceof StoredValues stored ? calls.call(() -> stored.values(key)) : List.of();
    }

    private static Map<String, Object> view(Value value) {
        ShownValue shown = ShownValue.of(value.bytes());
        String text = shown.text();
        return Map.of(
                "name", value.name(),
                "size", value.bytes().size(),
                "form", shown.form(),
                "text", text.substring(0, Math.min(text.length(), MAX_SHOWN_LENGTH)),
                "cut", text.length() > MAX_SHOWN_LENGTH);
    }
}
