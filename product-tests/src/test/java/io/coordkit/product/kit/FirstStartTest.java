package io.coordkit.product.kit;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.product.fixtures.Database;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.tcc.TccSteps;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** What a new user reads in the log. */
@Isolated("changes the level of the log")
class FirstStartTest {
    private static final TccSteps<String, Void> IDLE =
            TccSteps.of((step, request) -> null, (step, request, none) -> {}, (step, request, none) -> {});

    @Test
    void adviceOnAPlainDataSource_isLoggedOnceForEachInstance() {
        DataSource database = Database.POSTGRESQL.create();
        for (int instance = 0; instance < 2; instance++) {
            String log = logOfStart(Coordkit.on(database)
                    .participant(ParticipantType.of("stock", Codec.text()), IDLE)
                    .participant(ParticipantType.of("wallet", Codec.text()), IDLE));

            assertThat(log).containsOnlyOnce("for a locked row").containsOnlyOnce("keeps no spare connection");
        }
    }

    @Test
    void waitForANewWorkerId_isExplained_andOnlyAtTheFirstStart() {
        DataSource database = Database.H2.create();

        assertThat(logOfStart(withSnowflake(database)))
                .containsPattern("IDs 'event': the first ID waits [1-5] s")
                .containsOnlyOnce("coordkit.ids.event.window");
        assertThat(logOfStart(withSnowflake(database))).doesNotContain("the first ID waits");
    }

    private static CoordkitSetup withSnowflake(DataSource database) {
        return Coordkit.on(database).set("coordkit.ids.event.type", "snowflake").set("coordkit.ids.event.window", "4s");
    }

    private static String logOfStart(CoordkitSetup setup) {
        Logger logger = (Logger) LoggerFactory.getLogger("io.coordkit");
        Level before = logger.getLevel();
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.setLevel(Level.INFO);
        logger.addAppender(log);
        try {
            setup.open().close();
        } finally {
            logger.detachAppender(log);
            logger.setLevel(before);
        }
        return log.list.stream().map(ILoggingEvent::getFormattedMessage).collect(joining("\n"));
    }
}
