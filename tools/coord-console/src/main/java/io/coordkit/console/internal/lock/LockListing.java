package io.coordkit.console.internal.lock;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.console.internal.section.SectionPage;
import io.coordkit.console.internal.section.SectionQuery;
import io.coordkit.console.internal.section.SectionRow;
import io.coordkit.lock.LockAdmin;
import io.coordkit.lock.LockPage;
import io.coordkit.lock.LockStatus;
import io.coordkit.lock.internal.LockPages;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Fills one page from the pages of a store, which may have few locks or none. It lists one kind of lock after the other.
 * Its cursor is the kind, a dot, and the store's cursor in Base64, because that can be the name of a lock.
 */
final class LockListing {
    /** After this time, the rows that were found are returned, even if they are few. */
    private static final Duration ENOUGH = Duration.ofMillis(250);

    /** After this time, even a page without rows is returned. */
    private static final Duration MAX_DURATION = Duration.ofSeconds(3);

    /** A process that has just started is slow. So it shows a few rows before it reads many. */
    private static final int FIRST_STEP = 100;

    private LockListing() {}

    static SectionPage page(Map<LockKind, LockAdmin> admins, SectionQuery query, InstantSource clock)
            throws InterruptedException {
        Optional<LockKind> only = query.filter("kind").map(LockKind::of);
        List<LockKind> kinds = admins.keySet().stream()
                .filter(kind -> only.orElse(kind) == kind)
                .toList();
        int index = 0;
        String after = "";
        if (!query.after().isEmpty()) {
            String[] parts = query.after().split("\\.", 2);
            index = kinds.stream().map(LockKind::label).toList().indexOf(parts[0]);
            if (index < 0 || parts.length < 2) {
                throw LockPages.unknownCursor(query.after());
            }
            after = new String(Base64.getUrlDecoder().decode(parts[1]), UTF_8);
        }
        List<SectionRow> rows = new ArrayList<>();
        int step = query.after().isEmpty() ? Math.min(FIRST_STEP, query.limit()) : query.limit();
        long began = System.nanoTime();
        while (index < kinds.size()) {
            LockKind kind = kinds.get(index);
            LockPage page = Objects.requireNonNull(admins.get(kind))
                    .page(query.filter("prefix").orElse(""), after, step);
            byName(page).forEach((name, holders) -> rows.add(new HeldLock(kind, holders).row(clock.instant())));
            after = page.next();
            index += after.isEmpty() ? 1 : 0;
            boolean isLate = System.nanoTime() - began > (rows.isEmpty() ? MAX_DURATION : ENOUGH).toNanos();
            if (rows.size() >= query.limit() || (isLate && !after.isEmpty())) {
                break;
            }
            // Redis compares this many keys with the prefix, and most of its keys may be no locks.
            step = page.holders().isEmpty() && !after.isEmpty()
                    ? Math.min(SectionQuery.MAX_ROWS, step * 2)
                    : query.limit() - rows.size();
        }
        String cursor = Base64.getUrlEncoder().withoutPadding().encodeToString(after.getBytes(UTF_8));
        return new SectionPage(rows, index < kinds.size() ? kinds.get(index).label() + "." + cursor : "");
    }

    private static Map<String, List<LockStatus>> byName(LockPage page) {
        return page.holders().stream()
                .collect(Collectors.groupingBy(LockStatus::name, LinkedHashMap::new, Collectors.toList()));
    }
}
