package io.coordkit.txn.tcc.lists;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.tcc.ListedStock;
import java.sql.SQLTransactionRollbackException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class H2ConfirmListTest extends ConfirmListCases {
    @Override
    String newDatabase() {
        return "jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0;DB_CLOSE_DELAY=5";
    }

    @Test
    void withAHook_eachConfirmRunsAlone() throws InterruptedException {
        AtomicInteger hooked = new AtomicInteger();
        int branches = 20;
        try (Coordkit kit = Coordkit.on(stock.pool)
                .hook((call, work) -> {
                    hooked.incrementAndGet();
                    work.run();
                })
                .participant(ListedStock.TYPE, stock)
                .open()) {
            ListCrashTest.order(kit, "order", branches);
        }

        assertThat(stock.lists).isEmpty();
        assertThat(stock.sold()).hasSize(branches);
        assertThat(hooked).hasValueGreaterThanOrEqualTo(2 * branches);
    }

    @Test
    void whileATryIsRepeatedAfterADeadlock_noListBegins() {
        List<BranchCall> confirms = reserve("a", "b");
        AtomicInteger runs = new AtomicInteger();
        CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
        stock.afterTry = (step, product) -> {
            if (runs.incrementAndGet() == 1) {
                throw new SQLTransactionRollbackException("a deadlock", "40001");
            }
            return mayEnd.join().toString();
        };
        var _ = send(call("victim", Operation.TRY));
        Patiently.await("the try is repeated", MAX_WAIT, () -> runs.get() == 2);

        List<CompletableFuture<String>> answers =
                confirms.stream().map(this::send).toList();
        mayEnd.complete(true);

        assertThat(answers).allMatch(answer -> DONE.equals(answer.join()));
        assertThat(stock.alone).containsExactly("a", "b");
    }

    @Test
    void listThatOutlastsAClose_commitsNothing() {
        List<BranchCall> confirms = reserve("a", "b");
        CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
        stock.afterList = list -> mayEnd.join();
        List<CompletableFuture<String>> answers = sendTogether(confirms);
        Patiently.await("the list runs", MAX_WAIT, () -> !stock.lists.isEmpty());

        participant.close();
        mayEnd.complete(true);

        assertThat(answers).allMatch(answer -> "failed".equals(answer.join()));
        assertThat(stock.sold()).isEmpty();
    }
}
