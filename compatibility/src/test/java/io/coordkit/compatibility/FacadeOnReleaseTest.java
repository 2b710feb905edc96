package io.coordkit.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.product.facade.Fault;
import io.coordkit.product.facade.Finding;
import io.coordkit.product.facade.Round;
import io.coordkit.product.facade.Setup;
import io.coordkit.product.facade.Stack;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The contract of the facade must find the two ways in which release 7 loses money. */
@Tag("compatibility")
class FacadeOnReleaseTest {

    @Test
    void theSeventhRelease_losesUpdatesUnderALock_andHalfOfATransferInASwitchover() {
        Setup released = Setup.named("release").withClassPath(Released.classPath(Released.SEVENTH));

        Round round = Round.run(Stack.MARIADB_REDIS, 1, released, List.of(Fault.READ_ONLY_SWITCHOVER));

        assertThat(round.findingsWithoutFaults())
                .extracting(Finding::text)
                .anyMatch(text -> text.contains("lost an update"));
        assertThat(round.findingsUnderFaults())
                .extracting(Finding::text)
                .anyMatch(
                        text -> text.matches(".* was told COMMITTED, and has (1 debits and 0|0 debits and 1) credits"));
    }
}
