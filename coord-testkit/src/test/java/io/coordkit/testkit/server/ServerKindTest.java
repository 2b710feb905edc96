package io.coordkit.testkit.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ServerKindTest {
    @ParameterizedTest
    @EnumSource
    void oldestSet_hasItsOwnImageOfEachKind(ServerKind kind) {
        assertThat(kind.image("oldest")).isNotEqualTo(kind.image("newest"));
    }

    @Test
    void alternativeSet_usesTheNewestImageWhereItHasNone() {
        assertThat(ServerKind.REDIS.image("alternative")).startsWith("valkey/");
        assertThat(ServerKind.ETCD.image("alternative")).isEqualTo(ServerKind.ETCD.image("newest"));
    }

    @Test
    void unknownSet_isRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ServerKind.REDIS.image("older"))
                .withMessageContainingAll("coordkit.versions", "oldest", "'older'");
    }
}
