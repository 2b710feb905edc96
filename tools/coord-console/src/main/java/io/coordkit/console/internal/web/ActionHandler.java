package io.coordkit.console.internal.web;

import io.coordkit.console.internal.section.ActionRequest;
import io.coordkit.console.internal.section.ActionResult;
import io.coordkit.console.internal.section.Section;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.SecretMasking;
import io.coordkit.txn.Payload;
import io.coordkit.txn.internal.PayloadSize;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks an operator's request for an action on some items, carries it out, and logs it. */
final class ActionHandler {
    static final int MAX_ITEMS = 100;
    /** Together with the name, it fits into the 200 characters that a lock store keeps. */
    static final int MAX_REASON_LENGTH = 120;

    static final int MAX_NAME_LENGTH = 60;

    /** After this time no further item is begun, so that the answer arrives before a proxy gives up. */
    private static final Duration BATCH_TIME = Duration.ofSeconds(5);

    private static final Logger log = LoggerFactory.getLogger(ActionHandler.class);

    private ActionHandler() {}

    /**
     * Returns the results of the first items, and at least one. The page sends the other items again, unless the last
     * result is {@code FAILED}.
     *
     * @param known the operator's name, if the server knows it
     */
    static Map<String, Object> carryOut(SectionCalls calls, Map<?, ?> body, @Nullable String known) {
        List<Map<String, Object>> results = new ArrayList<>();
        long start = System.nanoTime();
        for (ActionRequest order : orders(calls.section(), body, known)) {
            try {
                ActionResult result = calls.call(() -> logged(calls.section(), order));
                results.add(Map.of("kind", result.kind(), "message", JsonViews.text(result.message())));
            } catch (RefusedRequestException failure) {
                results.add(Map.of("kind", "FAILED", "message", JsonViews.text(failure.text())));
                break;
            }
            if (System.nanoTime() - start > BATCH_TIME.toNanos()) {
                break;
            }
        }
        return Map.of("results", results);
    }

    private static List<ActionRequest> orders(Section section, Map<?, ?> body, @Nullable String known) {
        String name = text(body, "action");
        Section.Action action = section.actions().stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new RefusedRequestException(
                        400, "This section has no action '" + LogText.brief(LogText.excerpt(name)) + "'"));
        String reason = required(body, "reason", MAX_REASON_LENGTH);
        String operator = known != null ? known : required(body, "operator", MAX_NAME_LENGTH) + " (unverified)";
        int most = action.isSafe() ? MAX_ITEMS : 1;
        if (!(body.get("items") instanceof List<?> items) || items.isEmpty() || items.size() > most) {
            throw new RefusedRequestException(400, "'items' must be a list of 1 to " + most + " items for this action");
        }
        Optional<Payload> result = result(action, body);
        return items.stream()
                .map(item -> new ActionRequest(name, text(item, "key"), text(item, "seen"), operator, reason, result))
                .toList();
    }

    private static Optional<Payload> result(Section.Action action, Map<?, ?> body) {
        if (!body.containsKey("result")) {
            return Optional.empty();
        }
        if (!action.takesResult()) {
            throw new RefusedRequestException(400, "This action takes no result");
        }
        return Optional.of(PayloadSize.result(text(body, "result").getBytes(StandardCharsets.UTF_8)));
    }

    private static String text(Object object, String name) {
        if (object instanceof Map<?, ?> map && map.get(name) instanceof String text) {
            return text;
        }
        throw new RefusedRequestException(400, "The request lacks the text '" + name + "'");
    }

    private static String required(Map<?, ?> body, String name, int longest) {
        String text = text(body, name).strip();
        if (text.isEmpty() || text.length() > longest) {
            throw new RefusedRequestException(400, "The " + name + " must have 1 to " + longest + " characters");
        }
        return text;
    }

    /** Runs on the section's thread, so an action is also logged if it ends after its request. */
    private static ActionResult logged(Section section, ActionRequest order) throws InterruptedException {
        String outcome = "FAILED, and may have taken effect";
        try {
            ActionResult result = section.act(order);
            outcome = result.kind().name();
            return result;
        } catch (IllegalArgumentException e) {
            outcome = ActionResult.Kind.REFUSED.name();
            return new ActionResult(ActionResult.Kind.REFUSED, LogText.brief(SecretMasking.hide(e)));
        } finally {
            log.warn(
                    "Console: operator '{}' asked for '{}' on '{}' in {}. Result: {}. Reason: {}",
                    LogText.escape(order.operator()),
                    order.action(),
                    LogText.escape(order.key()),
                    section.name(),
                    outcome,
                    LogText.escape(SecretMasking.hide(order.reason())));
        }
    }
}
