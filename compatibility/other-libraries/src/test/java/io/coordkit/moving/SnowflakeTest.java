package io.coordkit.moving;

import static org.assertj.core.api.Assertions.assertThat;

import cn.hutool.core.lang.Snowflake;
import com.baomidou.mybatisplus.core.incrementer.DefaultIdentifierGenerator;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.id.IdGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.NavigableSet;
import java.util.Properties;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The worst case: the old generator has the worker ID that Coordkit has leased. */
@Tag("compatibility")
class SnowflakeTest {
    private static final Instant OLD_EPOCH = Instant.parse("2010-11-04T01:42:54.657Z");
    private static final Instant EARLIER_EPOCH = Instant.parse("2010-10-05T01:42:54.657Z");
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    enum Library {
        HUTOOL,
        MYBATIS_PLUS;

        LongSupplier generator(long worker) {
            return switch (this) {
                case HUTOOL -> new Snowflake(worker % 32, worker / 32)::nextId;
                case MYBATIS_PLUS -> {
                    var generator = new DefaultIdentifierGenerator(worker % 32, worker / 32);
                    yield () -> generator.nextId("entity");
                }
            };
        }
    }

    private final NavigableSet<Long> oldIds = new TreeSet<>();
    private final NavigableSet<Long> newIds = new TreeSet<>();

    @ParameterizedTest
    @EnumSource
    void afterAStop_theSameEpochGivesGreaterIds(Library library) {
        long last = library.generator(1023).getAsLong();
        try (Coordkit kit = open(OLD_EPOCH)) {
            assertThat(kit.ids("event").next()).isGreaterThan(last);
        }
    }

    @ParameterizedTest
    @EnumSource
    void withTheEarlierEpoch_newIdsAreThirtyDaysAhead(Library library) {
        assertThat(repeatsWithin(Duration.ofSeconds(1), library, EARLIER_EPOCH)).isFalse();

        Duration lead = Duration.ofMillis((newIds.first() >> 22) - (oldIds.last() >> 22));
        assertThat(lead).isCloseTo(Duration.ofDays(30), MAX_WAIT);
    }

    @ParameterizedTest
    @EnumSource
    void withTheSameEpoch_idsRepeat(Library library) {
        assertThat(repeatsWithin(MAX_WAIT, library, OLD_EPOCH)).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void oldGenerator_thatOutlastsTheDifferenceOfTheEpochs_repeatsIds(Library library) {
        assertThat(repeatsWithin(MAX_WAIT, library, OLD_EPOCH.minusMillis(500))).isTrue();
    }

    private boolean repeatsWithin(Duration time, Library library, Instant epoch) {
        try (Coordkit kit = open(epoch)) {
            IdGenerator ours = kit.ids("event");
            LongSupplier theirs = library.generator((ours.next() >> 12) % 1024);
            long end = System.nanoTime() + time.toNanos();
            do {
                for (int i = 0; i < 16; i++) {
                    long oldId = theirs.getAsLong();
                    long newId = ours.next();
                    oldIds.add(oldId);
                    newIds.add(newId);
                    if (oldIds.contains(newId) || newIds.contains(oldId)) {
                        return true;
                    }
                }
                LockSupport.parkNanos(500_000);
            } while (System.nanoTime() - end < 0);
            return false;
        }
    }

    private static Coordkit open(Instant epoch) {
        Properties settings = new Properties();
        settings.setProperty("coordkit.ids.event.type", "snowflake");
        settings.setProperty("coordkit.ids.event.worker-store", Databases.onH2());
        settings.setProperty("coordkit.ids.event.epoch", epoch.toString());
        settings.setProperty("coordkit.ids.event.window", "2s"); // the first start waits this long
        settings.setProperty("coordkit.ids.event.patience", "30s");
        return Coordkit.open(CoordkitConfig.fromProperties(settings));
    }
}
