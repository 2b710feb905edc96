package io.coordkit.moving;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.mysql.cj.jdbc.MysqlDataSource;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.testkit.server.Servers;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import me.ahoo.cosid.jdbc.JdbcIdSegmentDistributor;
import me.ahoo.cosid.jdbc.JdbcIdSegmentInitializer;
import me.ahoo.cosid.segment.SegmentChainId;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Coordkit continues above a counter that old instances still use. */
@Tag("compatibility")
class CountersTest {
    private static final int IDS = 50;

    enum Counter {
        AUTO_INCREMENT,
        REDIS_INCR,
        COSID
    }

    private final String tag = "order" + Long.toHexString(UUID.randomUUID().getLeastSignificantBits());
    private final MysqlDataSource database = new MysqlDataSource();
    private final Jdbi jdbi = Jdbi.create(database);

    @BeforeEach
    void createTable() throws IOException {
        database.setURL(Databases.onMariaDb());
        try (InputStream script =
                Objects.requireNonNull(getClass().getResourceAsStream("/io/coordkit/id/sql/id_generator-mysql.sql"))) {
            execute(new String(script.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    @ParameterizedTest
    @EnumSource
    void withAGap_noIdRepeats(Counter counter) {
        assertThat(idsOfADeploy(counter, IDS, IDS)).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @EnumSource
    void afterAStop_noGapIsNeeded(Counter counter) {
        assertThat(idsOfADeploy(counter, 0, 0)).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @EnumSource
    void oldCounter_thatPassesTheGap_repeatsAnId(Counter counter) {
        List<Long> ids = idsOfADeploy(counter, IDS - 1, IDS);

        assertThat(ids.stream().distinct()).hasSize(ids.size() - 1);
    }

    @Test
    void autoIncrementColumn_thatGetsTheNewIds_jumpsOverTheGap() {
        LongSupplier old = open(Counter.AUTO_INCREMENT);
        try (Coordkit kit = continueAfter(1_000_000, Counter.AUTO_INCREMENT)) {
            execute("INSERT INTO tickets VALUES (?)", kit.ids(tag).next());

            assertThat(old.getAsLong()).isEqualTo(kit.ids(tag).next());
        }
    }

    /** The IDs of the old version alone, of both versions together, and of the new one alone. */
    private List<Long> idsOfADeploy(Counter counter, int gap, int together) {
        LongSupplier old = open(counter);
        List<Long> ids = new ArrayList<>();
        LongStream.generate(old).limit(IDS).forEach(ids::add);
        try (Coordkit kit = continueAfter(Collections.max(ids) + gap, counter)) {
            for (int i = 0; i < together; i++) {
                ids.add(old.getAsLong());
                ids.add(kit.ids(tag).next());
            }
            LongStream.generate(kit.ids(tag)::next).limit(IDS).forEach(ids::add);
        }
        return ids;
    }

    private Coordkit continueAfter(long maxId, Counter counter) {
        execute("INSERT INTO id_generator (biz_type, max_id, step, version) VALUES (?, ?, 1000, 0)", tag, maxId);

        Properties settings = new Properties();
        String prefix = "coordkit.ids." + tag;
        settings.setProperty(prefix + ".type", "segment");
        settings.setProperty(prefix + ".patience", "30s");
        if (counter == Counter.REDIS_INCR) {
            settings.setProperty(prefix + ".store", Servers.shared().redis().uri());
            settings.setProperty(prefix + ".floor", database.getURL());
        } else {
            settings.setProperty(prefix + ".store", database.getURL());
        }
        return Coordkit.open(CoordkitConfig.fromProperties(settings));
    }

    private LongSupplier open(Counter counter) {
        return switch (counter) {
            case AUTO_INCREMENT -> {
                execute("CREATE TABLE tickets (id BIGINT AUTO_INCREMENT PRIMARY KEY)");
                yield () -> jdbi.withHandle(sql -> sql.createUpdate("INSERT INTO tickets VALUES ()")
                        .executeAndReturnGeneratedKeys()
                        .mapTo(Long.class)
                        .one());
            }
            case REDIS_INCR -> () -> Long.parseLong(Servers.shared().redis().command("INCR", tag));
            case COSID -> {
                JdbcIdSegmentInitializer tables = new JdbcIdSegmentInitializer(database);
                assertDoesNotThrow(tables::initCosIdTable);
                assertDoesNotThrow(() -> tables.initIdSegment("shop." + tag, 0));
                yield new SegmentChainId(new JdbcIdSegmentDistributor("shop", tag, 1000, database))::generate;
            }
        };
    }

    private void execute(String statement, Object... arguments) {
        jdbi.useHandle(sql -> sql.execute(statement, arguments));
    }
}
