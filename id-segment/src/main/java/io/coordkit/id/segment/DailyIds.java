package io.coordkit.id.segment;

import io.coordkit.CoordException.Kind;
import io.coordkit.id.IdGenerator;
import io.coordkit.id.IdTags;
import io.coordkit.id.IdUnavailableException;
import io.coordkit.id.internal.IdView;
import java.time.Duration;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Issues IDs that consist of the date and a counter, which starts again each day. In the store, each day has its own
 * tag (the name of a sequence of IDs). The first IDs of the next day are fetched before midnight. Thread-safe.
 */
final class DailyIds implements IdGenerator, IdView.Source {
    private static final Duration MIN_LEAD = Duration.ofSeconds(10);
    private static final Duration MAX_LEAD = Duration.ofHours(1);

    private final String tag;
    private final ZoneId zone;
    private final long counterLimit;
    private final InstantSource clock;
    private final Duration lead;
    private final Function<String, PrefetchedIds> open;
    private final FetchExecutor fetchExecutor;
    private final Consumer<DailyIds> onClose;
    private final ReentrantLock lock = new ReentrantLock();
    private volatile Day current;
    private @Nullable Day upcoming;
    private volatile boolean closed;

    private DailyIds(
            String tag,
            ZoneId zone,
            int digits,
            InstantSource clock,
            Duration lead,
            Function<String, PrefetchedIds> open,
            FetchExecutor fetchExecutor,
            Consumer<DailyIds> onClose) {
        this.tag = tag;
        this.zone = zone;
        this.counterLimit = powerOfTen(digits);
        this.clock = clock;
        this.lead = lead;
        this.open = open;
        this.fetchExecutor = fetchExecutor;
        this.onClose = onClose;
        this.current = day(LocalDate.ofInstant(clock.instant(), zone));
    }

    static DailyIds open(
            String tag,
            ZoneId zone,
            int digits,
            InstantSource clock,
            Duration runway,
            Function<String, PrefetchedIds> open,
            FetchExecutor fetchExecutor,
            Consumer<DailyIds> onClose) {
        IdTags.require(tag);
        Duration atLeast = runway.compareTo(MIN_LEAD) < 0 ? MIN_LEAD : runway;
        Duration lead = atLeast.compareTo(MAX_LEAD) > 0 ? MAX_LEAD : atLeast;
        return new DailyIds(tag, zone, digits, clock, lead, open, fetchExecutor, onClose);
    }

    /** @param prefix the date, multiplied so that it forms the high decimal digits of each ID */
    private record Day(LocalDate date, long prepareNextAt, long endsAt, long prefix, PrefetchedIds ids) {}

    private Day day(LocalDate date) {
        long end = date.plusDays(1).atStartOfDay(zone).toInstant().toEpochMilli();
        String digits = DateTimeFormatter.BASIC_ISO_DATE.format(date);
        return new Day(
                date, end - lead.toMillis(), end, Long.parseLong(digits) * counterLimit, open.apply(tagOf(tag, date)));
    }

    @Override
    public String tag() {
        return tag;
    }

    @Override
    public long next() {
        while (true) {
            Day day = today();
            long number;
            try {
                number = day.ids.next();
            } catch (IdUnavailableException e) {
                if (!day.date.equals(current.date) && !closed) {
                    continue; // midnight has passed, and this day's generator was closed
                }
                throw e;
            }
            if (number >= counterLimit) {
                throw new IdUnavailableException(
                        Kind.REFUSED,
                        tag,
                        "the numbers of " + day.date + " are used up: there are " + (counterLimit - 1)
                                + " per day. Wait for the next day, or use more digits",
                        null);
            }
            return day.prefix + number;
        }
    }

    private Day today() {
        if (closed) {
            throw new IdUnavailableException(Kind.REFUSED, tag, "the generator is closed", null);
        }
        long now = clock.millis();
        Day day = current;
        return now < day.prepareNextAt ? day : dayAt(now);
    }

    private Day dayAt(long now) {
        lock.lock();
        try {
            if (closed) {
                throw new IdUnavailableException(Kind.REFUSED, tag, "the generator is closed", null);
            }
            Day day = current;
            if (now >= day.endsAt) {
                Day next = upcoming;
                upcoming = null;
                LocalDate date = LocalDate.ofInstant(clock.instant(), zone);
                if (next == null || next.date.isBefore(date)) {
                    closeInBackground(next);
                    next = day(date);
                }
                current = next;
                closeInBackground(day);
            } else if (now >= day.prepareNextAt && upcoming == null) {
                upcoming = day(day.date.plusDays(1));
                upcoming.ids.prefetch();
            }
            return current;
        } finally {
            lock.unlock();
        }
    }

    /** Closes the generator of one day in the background, because it calls the store to return its unused IDs. */
    private void closeInBackground(@Nullable Day day) {
        if (day != null && !fetchExecutor.run(day.ids::close, 0)) {
            day.ids.close();
        }
    }

    /** Returns the tag under which the store counts the numbers of a day. */
    static String tagOf(String tag, LocalDate date) {
        return tag + ":" + DateTimeFormatter.BASIC_ISO_DATE.format(date);
    }

    /** Shows the day of the last ID, because the change to the next day would fetch a range. */
    @Override
    public IdView view() {
        return new DailyView(tag, counterLimit, () -> current.ids.view(), () -> {});
    }

    @Override
    public void close() {
        Day last;
        Day next;
        lock.lock();
        try {
            if (closed) {
                return;
            }
            closed = true;
            last = current;
            next = upcoming;
            upcoming = null;
        } finally {
            lock.unlock();
        }
        last.ids.close();
        if (next != null) {
            next.ids.close();
        }
        onClose.accept(this);
    }

    static long powerOfTen(int digits) {
        long power = 1;
        for (int i = 0; i < digits; i++) {
            power *= 10;
        }
        return power;
    }
}
