package io.coordkit.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NOT_SUPPORTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;

import io.coordkit.testkit.server.CoordkitServers;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.transaction.support.TransactionTemplate;

/** {@code TransactionBoundary} tells these cases apart by what Spring unbinds. Run this test with each Spring version. */
@CoordkitServers
@Tag("extended")
class SuspensionTest {
    @Test
    void anotherManagerMayRead_butTheOwnManagerIsRefusedBeforeItsCodeRuns() {
        try (Shop shop = new Shop(Stack.JDBC, Server.POSTGRESQL)) {
            List<String> ran = new ArrayList<>();
            Cell cell = new Cell(shop, Place.ONCE);

            cell.assertCommits(
                    1, connection -> read(new TransactionTemplate(shop.otherManager), () -> ran.add("other")));
            for (int propagation : List.of(PROPAGATION_REQUIRES_NEW, PROPAGATION_NOT_SUPPORTED)) {
                cell.another()
                        .assertFails(
                                "Let the method join",
                                connection -> read(shop.template(propagation), () -> ran.add("own")));
            }

            assertThat(ran).containsExactly("other");
        }
    }

    private static void read(TransactionTemplate template, Runnable code) {
        template.setReadOnly(true);
        template.executeWithoutResult(status -> code.run());
    }
}
