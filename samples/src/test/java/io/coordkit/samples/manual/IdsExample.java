package io.coordkit.samples.manual;

import io.coordkit.id.IdGenerator;
import io.coordkit.id.IdRange;
import io.coordkit.id.IdText;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.segment.SegmentIds;
import io.coordkit.id.snowflake.SnowflakeIds;
import io.coordkit.id.snowflake.SnowflakeOptions;
import io.coordkit.id.sql.SqlRangeAllocator;
import io.coordkit.id.sql.SqlWorkerLeases;
import io.coordkit.observe.CoordObserver;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.function.Consumer;
import javax.sql.DataSource;

/** The examples of docs/guides/ids.md, between the marks. */
final class IdsExample {
    private IdsExample() {}

    static void segment(DataSource database, Consumer<Object> done) {
        // segment begins
        RangeAllocator ranges = SqlRangeAllocator.using(database);
        IdGenerator orders = SegmentIds.over("order", ranges, CoordObserver.NONE);
        long order = orders.next();
        long[] lines = new long[100];
        orders.fill(lines); // 100 ascending ids at once
        // segment ends
        done.accept(order);
        done.accept(lines[99]);
        orders.close();
        ranges.close();
    }

    static void snowflake(DataSource database, SnowflakeOptions options, Consumer<Object> done) {
        // snowflake begins
        WorkerLeaseSource workers = SqlWorkerLeases.using(database);
        SnowflakeIds events = SnowflakeIds.leased("event", workers, options, CoordObserver.NONE);
        long event = events.next();
        Instant issued = events.inspect(event).time();
        Instant hour = issued.truncatedTo(ChronoUnit.HOURS);
        IdRange sameHour = events.rangeOf(hour, hour.plus(Duration.ofHours(1))); // for WHERE id >= ? AND id < ?
        // snowflake ends
        done.accept(event);
        done.accept(sameHour);
        events.close();
        workers.close();
    }

    static void text(long order, Consumer<Object> done) {
        // text begins
        IdText text = IdText.crockford32().withPrefix("ord_").withCheckDigit();
        String shown = text.encode(order); // safe to read out and type in
        long read = text.decode(shown); // refuses a text with a wrong character
        // text ends
        done.accept(shown);
        done.accept(read);
    }
}
