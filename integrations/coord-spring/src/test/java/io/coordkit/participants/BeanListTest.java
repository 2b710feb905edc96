package io.coordkit.participants;

import static io.coordkit.txn.spi.Operation.CONFIRM;
import static io.coordkit.txn.spi.Operation.TRY;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.spring.OnConfirmList;
import io.coordkit.spring.Participant;
import io.coordkit.spring.Participants;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.tcc.ConfirmList;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Beans that confirm lists. */
@SuppressWarnings("UnusedMethod") // Spring finds the steps by their annotations
class BeanListTest {
    private final DataSource source = BeanStartTest.database();
    private final JdbcTemplate jdbc = new JdbcTemplate(source);

    @Participant(name = "stock")
    class WithRequests extends BeanStartTest.Echo<String> {
        @OnConfirmList
        void sellAll(List<String> requests) {
            requests.forEach(request -> jdbc.update("INSERT INTO sale VALUES (?)", request));
        }
    }

    @Participant(name = "stock")
    class Failing extends BeanStartTest.Echo<String> {
        @OnConfirmList
        void sellAll(ConfirmList<String, String> list) throws Exception {
            list.items().forEach(item -> jdbc.update("INSERT INTO sale VALUES (?)", item.result()));
            ended.complete(String.join(" ", sales()));
            throw new Exception("a checked one");
        }
    }

    @Test
    void list_getsTheRequests() {
        WithRequests bean = new WithRequests();

        confirmThree(WithRequests.class, bean);

        assertThat(sales()).containsExactly("request", "request", "request");
        assertThat(bean.ended).as("a single confirm").isNotDone();
    }

    @Test
    void failingList_rollsBackItsWritesThroughSpring() {
        Failing bean = new Failing();

        confirmThree(Failing.class, bean);

        assertThat(bean.ended).isCompletedWithValue("request request request");
        assertThat(sales()).isEmpty();
    }

    @Participant(name = "stock")
    static class WithCallbacks extends BeanStartTest.Echo<String> {
        final List<String> called = new CopyOnWriteArrayList<>();

        @OnConfirmList
        void sellAll(List<String> requests) {
            requests.forEach(request ->
                    TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void afterCommit() {
                            called.add("commit");
                            throw new IllegalArgumentException("This address is invalid");
                        }

                        @Override
                        public void afterCompletion(int status) {
                            called.add("end");
                        }
                    }));
        }
    }

    @Test
    void failingCallback_leavesThoseOfTheOtherConfirms() {
        WithCallbacks bean = new WithCallbacks();

        confirmThree(WithCallbacks.class, bean);

        assertThat(bean.called).containsExactly("commit", "commit", "commit", "end", "end", "end");
        assertThat(bean.ended).as("a single confirm").isNotDone();
    }

    private List<String> sales() {
        return jdbc.queryForList("SELECT text FROM sale", String.class);
    }

    /** The confirms wait while a try keeps the only thread. */
    private <T extends BeanStartTest.Echo<String>> void confirmThree(Class<T> type, T bean) {
        jdbc.execute("CREATE TABLE sale (text VARCHAR(20))");
        BeanStartTest.withDatabase(source)
                .withPropertyValues("coordkit.participants.threads=1")
                .withBean(type, () -> bean)
                .run(context -> {
                    BranchEndpoint stock = context.getBean(Participants.class).endpoint("stock");
                    List<Calls> branches = Stream.generate(() -> new Calls(stock, "home"))
                            .limit(3)
                            .toList();
                    branches.forEach(calls -> calls.call(TRY));
                    CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
                    CompletableFuture<Boolean> hasBegun = new CompletableFuture<>();
                    bean.onTry = call -> {
                        hasBegun.complete(true);
                        mayEnd.join();
                    };
                    var _ = new Calls(stock, "home").begin(TRY);
                    assertThat(hasBegun).succeedsWithin(Duration.ofMinutes(1));
                    List<CompletableFuture<BranchReply>> answers =
                            branches.stream().map(calls -> calls.begin(CONFIRM)).toList();
                    mayEnd.complete(true);
                    assertThat(answers).allMatch(answer -> Calls.DONE.equals(answer.join()));
                });
    }
}
