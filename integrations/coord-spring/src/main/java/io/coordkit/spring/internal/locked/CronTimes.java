package io.coordkit.spring.internal.locked;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.util.StringUtils;
import org.springframework.util.StringValueResolver;

/**
 * Finds the cron time for which the scheduler calls a method, because Spring does not pass it on. Each time of each
 * cron expression is used for one call. A further call has another cause, such as a {@code fixedDelay}. Thread-safe.
 */
final class CronTimes {
    /** The scheduler waits by a monotonic clock, so it calls early if the wall clock was set back meanwhile. */
    private static final Duration MOST_EARLY = Duration.ofMinutes(1);

    /** The same for a method with an interval, where an earlier call is rather one of that interval. */
    private static final Duration MOST_EARLY_WITH_INTERVAL = Duration.ofMillis(100);

    private final List<Cron> crons;
    /** Whether the scheduler also calls at other times, as for a {@code fixedDelay} or a run at startup. */
    private final boolean hasInterval;

    /** @throws IllegalArgumentException if an expression or a zone is malformed */
    CronTimes(Collection<Scheduled> schedules, StringValueResolver values, Instant now) {
        this.crons = schedules.stream()
                .flatMap(schedule -> cron(schedule, values, now).stream())
                .toList();
        this.hasInterval = schedules.stream()
                .anyMatch(schedule -> !StringUtils.hasLength(values.resolveStringValue(schedule.cron())));
    }

    private Optional<Cron> cron(Scheduled schedule, StringValueResolver values, Instant now) {
        String expression = values.resolveStringValue(schedule.cron());
        if (!StringUtils.hasLength(expression) || expression.equals(Scheduled.CRON_DISABLED)) {
            return Optional.empty();
        }
        String zone = values.resolveStringValue(schedule.zone());
        return Optional.of(new Cron(
                CronExpression.parse(expression),
                StringUtils.hasText(zone)
                        ? StringUtils.parseTimeZoneString(zone).toZoneId()
                        : ZoneId.systemDefault(),
                now));
    }

    /** Notes a call by the scheduler, and returns its cron time. Empty if none is due. */
    synchronized Optional<Time> take(Instant now) {
        if (hasInterval) {
            Optional<Time> due = reached(now.plus(MOST_EARLY_WITH_INTERVAL));
            // The real call may still follow an early one, and must then claim the same time.
            due.filter(time -> !time.instant.isAfter(now)).ifPresent(Time::useUp);
            return due;
        }
        Optional<Time> due = reached(now).or(() -> upcoming(now));
        due.ifPresent(Time::useUp);
        return due;
    }

    /** Returns the last unused time up to this moment. */
    private Optional<Time> reached(Instant moment) {
        return crons.stream()
                .map(cron -> new Time(cron, cron.after(cron.last)))
                .filter(time -> !time.instant.isAfter(moment))
                .map(time -> time.latest(moment))
                .max(Comparator.comparing(Time::instant));
    }

    /** Returns the time for which a call is early. */
    private Optional<Time> upcoming(Instant now) {
        return crons.stream()
                .filter(cron -> cron.isNear(now))
                .map(cron -> new Time(cron, cron.after(cron.last)))
                .min(Comparator.comparing(Time::instant));
    }

    /** One time of one cron expression. */
    final class Time {
        private final Cron cron;
        private final Instant instant;

        private Time(Cron cron, Instant instant) {
            this.cron = cron;
            this.instant = instant;
        }

        Instant instant() {
            return instant;
        }

        private void useUp() {
            cron.last = instant;
        }

        /** A late call counts for the last time that has passed. Spring does not make up for the earlier ones either. */
        Time latest(Instant now) {
            Instant latest = instant;
            for (Instant next = cron.after(latest); !next.isAfter(now); next = cron.after(next)) {
                latest = next;
            }
            return new Time(cron, latest);
        }

        /** Returns until when a late call can count for this time, by any of the expressions that have it. */
        Instant end() {
            return crons.stream()
                    .filter(any -> any.after(instant.minusSeconds(1)).equals(instant))
                    .map(any -> any.after(instant))
                    .max(Comparator.naturalOrder())
                    .orElseGet(() -> cron.after(instant));
        }
    }

    private static final class Cron {
        private final CronExpression expression;
        private final ZoneId zone;
        /** The time of the last call, or when the bean was created. */
        private Instant last;

        Cron(CronExpression expression, ZoneId zone, Instant created) {
            this.expression = expression;
            this.zone = zone;
            this.last = created;
        }

        Instant after(Instant time) {
            ZonedDateTime next = expression.next(time.atZone(zone));
            return next == null ? Instant.MAX : next.toInstant();
        }

        boolean isNear(Instant now) {
            Duration early = Duration.between(now, after(last));
            return early.compareTo(MOST_EARLY) < 0 && early.compareTo(Duration.between(last, now)) < 0;
        }
    }
}
