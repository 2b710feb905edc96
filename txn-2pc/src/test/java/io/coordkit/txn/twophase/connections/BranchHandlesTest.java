package io.coordkit.txn.twophase.connections;

import static io.coordkit.txn.twophase.TestShop.insert;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.twophase.TestShop;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.XaParticipant;
import java.lang.reflect.Method;
import java.util.stream.Stream;
import org.jdbi.v3.core.Handle;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An action that would never run is rejected, and Jdbi's other methods for transactions work. */
class BranchHandlesTest {
    private final TestShop shop = new TestShop(TestShop.Kind.H2);

    @AfterEach
    void close() {
        shop.close();
    }

    private static void work(Handle db) {
        assertThatThrownBy(() -> db.afterCommit(() -> {})).hasMessageContaining("not available in two-phase commit");
        assertThatThrownBy(() -> db.afterRollback(() -> {})).hasMessageContaining("not available in two-phase commit");
        assertThat(db.isInTransaction()).isTrue();
        db.useTransaction(same -> same.execute(insert("a")));
        db.savepoint("before").execute(insert("b"));
        db.rollbackToSavepoint("before");
    }

    /** The refusal knows these methods by their names, so it would miss a new one. */
    @Test
    void jdbi_hasNoOtherMethodForActions() {
        assertThat(Handle.class.getMethods())
                .filteredOn(method -> Stream.of(method.getParameterTypes())
                        .anyMatch(type ->
                                type == Runnable.class || type.getSimpleName().equals("TransactionCallback")))
                .extracting(Method::getName)
                .containsExactlyInAnyOrder("afterCommit", "afterRollback");
    }

    @Test
    void actionsInABody_areRefused() throws Exception {
        TestShop.run(shop.coordinator(shop.source(), false), "one", tx -> {
            XaDatabase.jdbi(tx, "shop").useHandle(BranchHandlesTest::work);
            return "done";
        });
        assertThat(shop.items()).containsExactly("a");
    }

    @Test
    void actionsInAParticipant_areRefused() {
        XaParticipant<byte[]> participant =
                shop.open(TestShop.participant(XaDatabase.of("shop", shop.source()), (db, call, payload) -> work(db)));
        assertThat(TestShop.call(participant, "one", Operation.TRY)).isInstanceOf(BranchReply.Done.class);
        assertThat(TestShop.call(participant, "one", Operation.CONFIRM)).isInstanceOf(BranchReply.Done.class);
        assertThat(shop.items()).containsExactly("a");
    }
}
