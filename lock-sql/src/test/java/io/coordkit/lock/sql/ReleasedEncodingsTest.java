package io.coordkit.lock.sql;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Released processes write and read these values, so they never change. */
class ReleasedEncodingsTest {
    @Test
    void leaseAndRevocation_followTheHolder() {
        assertThat(HolderColumn.leased("id", 26)).isEqualTo("id#00000001a");
        assertThat(HolderColumn.revoked("id")).isEqualTo("id!revoked");
        assertThat(HolderColumn.isValid("id#00000001a", "id")).isTrue();
        assertThat(HolderColumn.isValid("id!revoked", "id")).isFalse();
    }
}
