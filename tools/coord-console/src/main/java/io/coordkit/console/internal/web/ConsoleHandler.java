package io.coordkit.console.internal.web;

import io.coordkit.console.internal.ApplicationIdentity;
import io.coordkit.console.internal.section.AttentionSummary;
import io.coordkit.console.internal.section.Section;
import io.coordkit.console.internal.section.SectionPage;
import io.coordkit.console.internal.section.SectionQuery;
import io.coordkit.internal.concurrent.Threads;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Answers the requests of the console's page. The server in front of it must authenticate all requests whose path begins
 * with {@link #API}. Thread-safe.
 */
public final class ConsoleHandler {
    /** The beginning of all paths that read or change data. */
    public static final String API = "api/";

    /** The maximum wait for one store. If it does not answer in time, the console still shows the other stores. */
    private static final Duration STORE_LIMIT = Duration.ofSeconds(20);

    private static final int PAGE_ROWS = 50;

    private final Map<String, SectionCalls> sections = new LinkedHashMap<>();
    private final ApplicationIdentity identity;
    private final boolean isReadOnly;

    /** @param threads those on which the sections are called */
    public ConsoleHandler(
            ApplicationIdentity identity, List<? extends Section> sections, boolean isReadOnly, Threads threads) {
        this(identity, sections, isReadOnly, threads, STORE_LIMIT);
    }

    ConsoleHandler(
            ApplicationIdentity identity,
            List<? extends Section> sections,
            boolean isReadOnly,
            Threads threads,
            Duration storeLimit) {
        this.identity = identity;
        this.isReadOnly = isReadOnly;
        for (Section section : sections) {
            String name = section.name();
            for (int number = 2; this.sections.containsKey(name); number++) {
                name = section.name() + "-" + number; // an application may have two lock clients
            }
            this.sections.put(name, new SectionCalls(section, threads, storeLimit));
        }
    }

    /** Returns the answer. Blocks for less than a minute after the body has arrived. */
    public ConsoleResponse handle(ConsoleRequest request) {
        try {
            String method = request.path().equals(API + "act") ? "POST" : "GET";
            if (!request.method().equals(method)) {
                throw new RefusedRequestException(405, "The method must be " + method);
            }
            if (!request.path().startsWith(API)) {
                return PageFiles.get(request.path());
            }
            RequestChecks.requireOwnPage(request);
            Map<String, String> parameters = RequestChecks.parameters(request);
            String key = parameters.getOrDefault("key", "");
            return switch (request.path().substring(API.length())) {
                case "data" -> DataViews.show(section(parameters), request, key);
                case "download" ->
                    DataViews.download(section(parameters), request, key, parameters.getOrDefault("name", ""));
                default -> ConsoleResponse.json(200, view(request, parameters));
            };
        } catch (RefusedRequestException refusal) {
            return refusal.answer();
        }
    }

    private Map<String, Object> view(ConsoleRequest request, Map<String, String> parameters) {
        return switch (request.path().substring(API.length())) {
            case "console" -> console(request);
            case "stores" -> JsonViews.stores(identity);
            case "attention" -> attention(section(parameters));
            case "rows" -> rows(section(parameters), parameters);
            case "row" -> row(section(parameters), parameters.getOrDefault("key", ""));
            case "act" -> act(section(parameters), request);
            default -> throw new RefusedRequestException(404, "The console has no such path");
        };
    }

    private SectionCalls section(Map<String, String> parameters) {
        SectionCalls calls = sections.get(parameters.getOrDefault("section", ""));
        if (calls == null) {
            throw new RefusedRequestException(404, "The section must be one of " + sections.keySet());
        }
        return calls;
    }

    private Map<String, Object> console(ConsoleRequest request) {
        List<Map<String, Object>> views = sections.entrySet().stream()
                .map(entry -> JsonViews.section(entry.getKey(), entry.getValue().section()))
                .toList();
        return Map.of(
                "application", JsonViews.text(identity.application()),
                "process", identity.process(),
                "sections", views,
                "readOnly", isReadOnly,
                "showsData", request.maySeeData(),
                "operator", Objects.requireNonNullElse(request.operator(), ""),
                "csrf", request.csrf(),
                "now", Instant.now());
    }

    private static Map<String, Object> attention(SectionCalls calls) {
        return calls.call(() -> {
            AttentionSummary attention = calls.section().attention();
            boolean areFew = attention.count() > 0 && attention.count() <= SectionQuery.MAX_ROWS;
            List<String> gids = areFew ? calls.section().gidsNeedingAttention() : List.of();
            return JsonViews.attention(attention, gids, calls.section().isDelayed());
        });
    }

    private static Map<String, Object> rows(SectionCalls calls, Map<String, String> parameters) {
        Map<String, String> filters = new HashMap<>();
        filters.put(SectionQuery.CAUSE, parameters.getOrDefault("filter." + SectionQuery.CAUSE, ""));
        for (Section.Filter filter : calls.section().filters()) {
            String value = parameters.getOrDefault("filter." + filter.name(), "");
            if (!value.isEmpty()) {
                filters.put(filter.name(), value);
            }
        }
        int limit = parameters.containsKey("many") ? SectionQuery.MAX_ROWS : PAGE_ROWS;
        SectionQuery query = new SectionQuery(filters, parameters.getOrDefault("after", ""), limit);
        SectionPage page = calls.call(() -> calls.section().list(query));
        return Map.of("rows", JsonViews.rows(calls.section(), page.rows()), "next", page.next());
    }

    private static Map<String, Object> row(SectionCalls calls, String key) {
        return calls.call(() -> DetailViews.read(calls.section(), key))
                .orElseThrow(() -> new RefusedRequestException(
                        404, "The store has no such item. " + calls.section().whyMissing(key)));
    }

    private Map<String, Object> act(SectionCalls calls, ConsoleRequest request) {
        if (isReadOnly) {
            throw new RefusedRequestException(
                    403, "This console is read-only. Use coordctl, or start the console with actions");
        }
        return ActionHandler.carryOut(calls, RequestChecks.jsonBody(request), request.operator());
    }
}
