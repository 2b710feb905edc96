package io.coordkit.console.internal.lock;

import io.coordkit.console.internal.section.ItemDetail;
import io.coordkit.console.internal.section.SectionRow;
import io.coordkit.lock.LockStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One lock as operators see it.
 *
 * @param holders at least one. Only readers can be several
 */
record HeldLock(LockKind kind, List<LockStatus> holders) {
    static final List<String> COLUMNS = List.of("name", "kind", "holder", "age", "token", "left", "waiters", "state");

    String token() {
        return kind.token(holders.get(0));
    }

    boolean isRevoked() {
        return holders.stream().allMatch(LockStatus::revoked);
    }

    /** How long the lock lasts without a renewal; empty if the store does not tell. */
    Optional<Duration> left() {
        return holders.stream().flatMap(holder -> holder.left().stream()).max(Comparator.naturalOrder());
    }

    /** Names the holders in a message. */
    String who() {
        int others = holders.size() - 1;
        return holders.get(0).holder() + (others == 0 ? "" : " and " + others + " more");
    }

    SectionRow row(Instant now) {
        LockStatus first = holders.get(0);
        Map<String, Object> cells = cells(first, now);
        cells.putAll(Map.of("name", first.name(), "kind", kind.label(), "waiters", first.waiters()));
        cells.putAll(Map.of("holder", who(), "state", state(isRevoked())));
        left().ifPresent(left -> cells.put("left", left));
        List<String> actions =
                isRevoked() ? List.of(LockSection.RELEASE_NOW) : List.of(LockSection.RELEASE, LockSection.RELEASE_NOW);
        return new SectionRow(
                kind.key(first.name()),
                token(),
                cells,
                actions,
                "",
                first.since().orElse(null));
    }

    ItemDetail detail(Instant now) {
        Map<String, Object> facts = new LinkedHashMap<>();
        holders.get(0).since().ifPresent(since -> facts.put("since", since.truncatedTo(ChronoUnit.MILLIS)));
        ItemDetail.Part readers = new ItemDetail.Part(
                "readers",
                List.of("holder", "age", "token", "left", "state"),
                holders.stream().map(holder -> cells(holder, now)).toList());
        return new ItemDetail(row(now), facts, kind == LockKind.READ ? List.of(readers) : List.of());
    }

    private Map<String, Object> cells(LockStatus holder, Instant now) {
        Map<String, Object> cells = new LinkedHashMap<>(
                Map.of("holder", holder.holder(), "token", kind.token(holder), "state", state(holder.revoked())));
        // The store's clock may be ahead of this one.
        holder.since()
                .map(since -> Duration.ofMillis(
                        Math.max(0, Duration.between(since, now).toMillis())))
                .ifPresent(age -> cells.put("age", age));
        holder.left().ifPresent(left -> cells.put("left", left));
        return cells;
    }

    private static String state(boolean isRevoked) {
        return isRevoked ? "releasing" : "held";
    }
}
