package io.coordkit.lock.redlock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.redis.internal.RedisAddress;
import io.coordkit.redis.internal.RedisAddress.Topology;
import java.net.URI;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RedlockUriTest {

    @Test
    void uriOfAllNodes_sharesCredentialsAndDatabase() {
        assertThat(RedlockUri.parse(URI.create("redlock://a.example:1,b-2.example,10.0.0.3:3")))
                .containsExactly(
                        node(false, "a.example:1", null, null, 0),
                        node(false, "b-2.example:6379", null, null, 0),
                        node(false, "10.0.0.3:3", null, null, 0));
        assertThat(RedlockUri.parse(URI.create("redlocks://me:p%40ss%2Fw+rd@a:1,b:2,c:3/4")))
                .containsExactly(
                        node(true, "a:1", "me", "p@ss/w+rd", 4),
                        node(true, "b:2", "me", "p@ss/w+rd", 4),
                        node(true, "c:3", "me", "p@ss/w+rd", 4));
        assertThat(RedlockUri.parse(URI.create("REDLOCK://word@a,b,c")).get(2))
                .isEqualTo(node(false, "c:6379", null, "word", 0));
    }

    @Test
    void uriOfOneNode_hasItsOwnCredentials() {
        assertThat(RedlockConnection.node("rediss://:secret@[::1]:7/2"))
                .isEqualTo(node(true, "[::1]:7", null, "secret", 2))
                .asString()
                .doesNotContain("secret");
    }

    private static RedisAddress node(
            boolean tls, String node, @Nullable String user, @Nullable String password, int database) {
        return new RedisAddress(Topology.STANDALONE, tls, List.of(node), "", database, user, password);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "redlock://a,,b        | invalid host or port",
                "redlock://a,b:x,c     | invalid host or port",
                "redlock://a,b,c/x     | invalid database",
                "redis://a,b,c         | another scheme or no host",
                "redlock:///           | another scheme or no host"
            })
    void malformedUriOfAllNodes_isRefused(String uri, String message) {
        assertThatThrownBy(() -> RedlockUri.parse(URI.create(uri)))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "redlock://a           | another scheme or no host",
                "redis://a,b           | 2 hosts",
                "redis://u:secret^@a   | at index",
                "redis:a               | another scheme or no host"
            })
    void malformedUriOfOneNode_isRefusedWithoutPassword(String uri, String message) {
        assertThatThrownBy(() -> RedlockConnection.node(uri))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining("secret");
    }
}
