package io.coordkit.console.internal.outbox;

import io.coordkit.console.internal.section.SectionPage;
import io.coordkit.console.internal.section.SectionQuery;
import io.coordkit.internal.logging.LogText;
import io.coordkit.outbox.OutboxAdmin;
import io.coordkit.outbox.OutboxAdmin.Entry;
import io.coordkit.outbox.OutboxAdmin.Skipped;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads the messages for one query, by destination, key and commit. Skipped ones come with the last one first. Some
 * filters are applied to the rows that were read, so a page may be short.
 */
final class MessagePages {
    static final List<String> STATES = List.of("attention", "skipped");

    private final OutboxAdmin admin;
    private final SectionQuery query;
    private final String state;
    private final Duration age;

    MessagePages(OutboxAdmin admin, SectionQuery query) {
        this.admin = admin;
        this.query = query;
        this.state = query.choice("state", STATES);
        this.age = query.olderThan().orElse(Duration.ZERO);
    }

    /** Also searches the skipped messages. They are few, because an operator has skipped each one. */
    static Optional<Entry> find(OutboxAdmin admin, String id) {
        Optional<Entry> found = admin.show(id).map(Entry.class::cast);
        String after = "";
        while (found.isEmpty()) {
            List<Skipped> page = admin.skipped(after, SectionQuery.MAX_ROWS);
            if (page.isEmpty()) {
                break;
            }
            found = page.stream()
                    .filter(each -> each.id().equals(id))
                    .findFirst()
                    .map(Entry.class::cast);
            after = last(page).position();
        }
        return found;
    }

    /** Returns the first message of the same key, if that is another one and has failed. */
    static Optional<OutboxAdmin.Waiting> blocking(OutboxAdmin admin, Entry message) {
        return message.key()
                .filter(_ -> !(message instanceof Skipped) && message.failures() == 0)
                .flatMap(key -> admin.messages(message.destination(), key, "", 1).stream()
                        .findFirst())
                .filter(first -> first.failures() > 0 && !first.id().equals(message.id()));
    }

    /** Returns the later messages of the same key, up to {@value SectionQuery#MAX_ROWS}. */
    static List<OutboxAdmin.Waiting> behind(OutboxAdmin admin, Entry message) {
        return message instanceof Skipped || message.key().isEmpty()
                ? List.of()
                : admin.messages(message.destination(), message.key().get(), message.position(), SectionQuery.MAX_ROWS);
    }

    SectionPage next() {
        Optional<String> id = query.filter("id");
        if (id.isPresent()) {
            return page(find(admin, id.get()).stream().toList(), "");
        }
        if (state.equals("skipped")) {
            List<Skipped> skipped = admin.skipped(query.after(), query.limit());
            return page(
                    skipped, skipped.size() < query.limit() ? "" : last(skipped).position());
        }
        List<Entry> read = new ArrayList<>();
        String[] cursor = query.after().split(" ", 2); // the destination, and the position in it
        if (cursor.length == 2) {
            read.addAll(read(cursor[0], cursor[1], query.limit()));
        } else if (!query.after().isEmpty()) {
            throw new IllegalArgumentException(
                    "'" + LogText.excerpt(query.after()) + "' is not the beginning of a page");
        }
        // Only the end of a destination needs the names of the others, for which the database reads all messages.
        for (String destination : read.size() < query.limit() ? destinations() : List.<String>of()) {
            if (destination.compareTo(cursor[0]) > 0 && read.size() < query.limit()) {
                read.addAll(read(destination, "", query.limit() - read.size()));
            }
        }
        return page(
                read,
                read.size() < query.limit()
                        ? ""
                        : last(read).destination() + " " + last(read).position());
    }

    private List<String> destinations() {
        return query.filter("destination")
                .map(List::of)
                .orElseGet(() -> admin.backlogs().stream()
                        .filter(backlog -> backlog.blocked() > 0 || !state.equals("attention"))
                        .map(OutboxAdmin.Backlog::destination)
                        .sorted()
                        .toList());
    }

    private List<OutboxAdmin.Waiting> read(String destination, String after, int limit) {
        Optional<String> key = query.filter("key");
        return state.equals("attention") && key.isEmpty()
                ? admin.blocked(destination, after, limit)
                : admin.messages(destination, key.orElse(null), after, limit);
    }

    private SectionPage page(List<? extends Entry> read, String next) {
        return new SectionPage(
                read.stream().filter(this::fits).map(MessageViews::row).toList(), next);
    }

    private boolean fits(Entry message) {
        boolean isInState = message instanceof Skipped
                ? !state.equals("attention")
                : state.isEmpty() || (state.equals("attention") && message.failures() > 0);
        return isInState
                && query.fitsCause(message)
                && query.filter("destination")
                        .map(message.destination()::equals)
                        .orElse(true)
                && (query.filter("key").isEmpty() || query.filter("key").equals(message.key()))
                && MessageViews.age(message).compareTo(age) >= 0;
    }

    private static Entry last(List<? extends Entry> entries) {
        return entries.get(entries.size() - 1);
    }
}
