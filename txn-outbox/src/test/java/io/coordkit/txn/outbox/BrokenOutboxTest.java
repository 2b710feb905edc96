package io.coordkit.txn.outbox;

import static io.coordkit.txn.outbox.Proxies.around;

import io.coordkit.config.Settings;
import io.coordkit.outbox.Destination;
import io.coordkit.outbox.Inbox;
import io.coordkit.outbox.Outbox;
import io.coordkit.testkit.ContractRun;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import java.sql.Connection;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each fault makes its rule fail. A fault changes the statements of the outbox on H2, or the calls to it. */
@Tag("slow")
@Tag("extended")
class BrokenOutboxTest {
    private static volatile Fault planted = Fault.M1_COMMITS_BY_ITSELF;

    enum Fault {
        M1_COMMITS_BY_ITSELF("", ""),
        M2_ACCEPTS_AUTO_COMMIT("", ""),
        M3_LOCKS_NO_KEY(
                "UPDATE (\\S+_key) SET .*",
                "MERGE INTO $1 KEY (key_hash) VALUES (0 * CAST(? AS BIGINT) + RAND() * 1e15, 0)"),
        M4_READS_ONLY_NEW_NUMBERS("", ""),
        M5_OVERTAKES_A_FAILURE("AND message_key >= \\? ORDER", "AND failures < 3 $0"),
        M6_IGNORES_WAKE("", ""),
        M7_CLAIMS_WITHOUT_A_LEASE(
                "SET claim = \\?, due_ms = .* \\+ \\? WHERE", "SET claim = ?, due_ms = 0 * CAST(? AS BIGINT) WHERE"),
        M8_WRITES_WITHOUT_ITS_CLAIM("AND claim = \\?", "AND CAST(? AS BIGINT) IS NOT NULL"),
        M9_WAITS_FOR_EVER("", ""),
        M10_IGNORES_WHAT_WAS_SEEN("AND failures = \\?", "AND failures >= ?"),
        M11_MIXES_RECEIVERS("", ""),
        M12_FORGETS_RESULTS("SET result = \\?", "SET result = SUBSTRING(CAST(? AS VARBINARY) FROM 2)"),
        M13_PURGES_EVERY_ID("expires_ms <", "0 <"),
        M13_IGNORES_DUPLICATES("GREATEST\\(expires_ms", "LEAST(expires_ms"),
        M13_SHORTENS_THE_RETENTION("GREATEST\\(expires_ms", "GREATEST(0"),
        M14_READS_NO_RESULT_BACK("", "");

        private final String pattern;
        private final String replacement;

        Fault(String pattern, String replacement) {
            this.pattern = pattern;
            this.replacement = replacement;
        }
    }

    @ParameterizedTest
    @EnumSource
    void eachFaultIsDetectedByItsRule(Fault fault) {
        planted = fault;
        Set<String> rule = Set.of(fault.name().substring(0, fault.name().indexOf('_')));
        // Some faults show only in a race, which an overloaded machine may miss once.
        Patiently.await(
                "the failure of " + rule,
                Duration.ofMinutes(2),
                () -> ContractRun.brokenRules(Broken.class, "", rule).equals(rule));
    }

    /** Surefire does not run this class itself, because it is nested. */
    static class Broken extends SqlOutboxRules {
        private final Fault fault = planted;
        private final AtomicLong highest = new AtomicLong();

        @Override
        protected Duration patience() {
            return Duration.ofSeconds(fault == Fault.M8_WRITES_WITHOUT_ITS_CLAIM ? 20 : 3);
        }

        @Override
        protected DataSource database() {
            return Proxies.preparing(Database.H2.shared(), this::changed);
        }

        private String changed(String sql) {
            if (fault == Fault.M4_READS_ONLY_NEW_NUMBERS && sql.contains("AND message_key >= ? ORDER")) {
                return sql.replace("AND message_key", "AND seq > " + highest + " AND message_key");
            }
            return fault.pattern.isEmpty() ? sql : sql.replaceFirst(fault.pattern, fault.replacement);
        }

        @Override
        protected Outbox open(Settings settings) {
            Outbox real = fault == Fault.M9_WAITS_FOR_EVER
                    ? SqlOutbox.builder(database())
                            .callTimeout(Duration.ofDays(1))
                            .open()
                    : super.open(settings);
            return around(Outbox.class, real, (method, arguments, call) -> {
                if (fault == Fault.M6_IGNORES_WAKE && method.equals("wake")) {
                    return null;
                } else if (fault == Fault.M11_MIXES_RECEIVERS && method.equals("inbox")) {
                    arguments[0] = ((String) arguments[0]).replace("-other", "");
                } else if (fault == Fault.M14_READS_NO_RESULT_BACK && method.equals("inbox")) {
                    return withoutReadingBack(real.inbox((String) arguments[0]));
                } else if (fault == Fault.M4_READS_ONLY_NEW_NUMBERS && arguments.length == 2) {
                    arguments[1] = remembering((Destination) arguments[1]);
                } else if (method.equals("send") && arguments[0] instanceof Connection connection) {
                    return send(connection, call);
                }
                return call.call();
            });
        }

        private static Inbox withoutReadingBack(Inbox inbox) {
            return around(Inbox.class, inbox, (method, arguments, call) -> {
                arguments[1] = Codec.text();
                return call.call();
            });
        }

        private Destination remembering(Destination destination) {
            return message -> {
                String query = "SELECT seq FROM coordkit_outbox WHERE id = '" + message.id() + "'";
                long number = Database.run(Database.H2.shared(), query);
                if (message.key().isEmpty()) {
                    highest.accumulateAndGet(number, Math::max);
                }
                destination.deliver(message);
            };
        }

        private @Nullable Object send(Connection connection, Callable<@Nullable Object> call) throws Exception {
            if (fault == Fault.M2_ACCEPTS_AUTO_COMMIT) {
                connection.setAutoCommit(false);
            }
            Object id = call.call();
            if (fault == Fault.M1_COMMITS_BY_ITSELF) {
                connection.commit();
            }
            return id;
        }
    }
}
