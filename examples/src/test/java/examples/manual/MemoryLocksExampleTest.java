package examples.manual;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MemoryLocksExampleTest {
    @Test
    void twoClients_excludeEachOther() throws InterruptedException {
        assertThat(MemoryLocksExample.isBusyForOthers()).isTrue();
    }
}
