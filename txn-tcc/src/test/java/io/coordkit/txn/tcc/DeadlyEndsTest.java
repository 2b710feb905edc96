package io.coordkit.txn.tcc;

import static io.coordkit.txn.spi.Operation.TRY;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.saga.KeyGuarantee;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.BranchAdmin;
import io.coordkit.txn.BranchDetails;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.tcc.external.OutsideDatabase;
import io.coordkit.txn.tcc.external.PaymentSteps;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The end of one branch kills its process, while the slower ends of healthy branches run beside it. */
@CoordkitServers
class DeadlyEndsTest {
    private static final String DEADLY = "deadly";
    private static final List<String> GIDS = List.of(DEADLY, "healthy-1", "healthy-2");
    private static final int KILLED = 9;

    private final String url = Servers.shared()
            .postgreSql()
            .createDatabase("deadly_" + UUID.randomUUID().toString().substring(0, 8));

    /** A process that has lost its pool can store nothing more, like a dead one. */
    @ParameterizedTest
    @CsvSource({"false, CONFIRM", "true, CANCEL"})
    void afterFiveDeaths_onlyItsBranchIsStopped(boolean isExternal, Operation end) {
        assertStopped(isExternal, end, life -> dies(url, isExternal, end, life, HikariDataSource::close));
    }

    @Tag("soak")
    @ParameterizedTest
    @CsvSource({"false, CANCEL", "true, CONFIRM"})
    void theSame_withRealProcesses(boolean isExternal, Operation end, @TempDir Path folder) {
        assertStopped(isExternal, end, life -> {
            try (ChildJvm process = ChildJvm.start(
                    DeadlyEndsTest.class,
                    folder.resolve("life-" + life),
                    url,
                    "" + isExternal,
                    end.name(),
                    "" + life)) {
                return process.waitFor(Duration.ofMinutes(2)).orElseThrow() == KILLED;
            }
        });
    }

    public static void main(String[] given) {
        dies(
                given[0],
                Boolean.parseBoolean(given[1]),
                Operation.valueOf(given[2]),
                Integer.parseInt(given[3]),
                pool -> Runtime.getRuntime().halt(KILLED));
        System.exit(0);
    }

    private void assertStopped(boolean isExternal, Operation end, Predicate<Integer> diesInLife) {
        try (HikariDataSource pool = OutsideDatabase.open(url, 2);
                GuardedParticipant repaired = open(pool, isExternal, gid -> {})) {
            GIDS.forEach(gid -> BranchCalls.begin(repaired, gid, TRY, 1).join());

            assertThat(IntStream.rangeClosed(1, 7).takeWhile(diesInLife::test)).hasSize(5);

            BranchAdmin admin = repaired.admin();
            assertThat(admin.list("", 9)).extracting(BranchDetails::gid).containsExactly(DEADLY);
            BranchDetails branch = admin.needingAttention(9).get(0);
            assertThat(branch.call()).contains(end);
            assertThat(branch.problem()).contains("died");
            assertThat(branch.advice().get(0)).contains("retry deadly/1 --if-revision " + branch.revision());
            assertThat(admin.retry(branch.id(), branch.revision(), "ada", "repaired"))
                    .isTrue();
            assertThat(BranchCalls.begin(repaired, DEADLY, end, 2).join()).isEqualTo("done");
        }
    }

    /** Repeats the calls in a new process until all are answered, or until it dies. */
    private static boolean dies(
            String url, boolean isExternal, Operation end, int life, Consumer<HikariDataSource> kill) {
        try (HikariDataSource pool = OutsideDatabase.open(url, 4);
                GuardedParticipant process = open(pool, isExternal, gid -> {
                    long millis = gid.equals(DEADLY) ? 100 : 400;
                    new CompletableFuture<String>()
                            .completeOnTimeout(gid, millis, TimeUnit.MILLISECONDS)
                            .join();
                    if (gid.equals(DEADLY)) {
                        kill.accept(pool);
                    }
                })) {
            Patiently.await("the answers", Duration.ofMinutes(1), () -> {
                var answers = GIDS.stream()
                        .map(gid -> BranchCalls.begin(process, gid, end, life))
                        .toList();
                return !answers.stream().map(CompletableFuture::join).toList().contains("failed") || pool.isClosed();
            });
            return pool.isClosed();
        }
    }

    private static GuardedParticipant open(DataSource pool, boolean isExternal, Consumer<String> end) {
        TccSteps.End<String, String> local = (step, order, id) -> end.accept(step.gid());
        GuardedParticipantBuilder<String> builder = isExternal
                ? GuardedParticipant.outside(
                        pool, PaymentSteps.TYPE, new Ends(end), KeyGuarantee.repeatsAnswers(Duration.ofDays(1)))
                : GuardedParticipant.on(pool, PaymentSteps.TYPE, TccSteps.of((step, order) -> "id", local, local));
        return builder.asksNobody().open();
    }

    private record Ends(Consumer<String> end) implements OutsideSteps<String, String> {
        @Override
        public String onTry(OutsideCall call, String order) {
            return "id";
        }

        @Override
        public void onConfirm(OutsideCall call, String order, @Nullable String id) {
            end.accept(call.gid());
        }

        @Override
        public void onCancel(OutsideCall call, String order, @Nullable String id) {
            end.accept(call.gid());
        }
    }
}
