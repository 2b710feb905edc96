package io.coordkit.etcd.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.Credentials;
import java.net.URI;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EtcdAddressTest {

    @Test
    void members_haveGivenOrDefaultPort() {
        assertThat(EtcdAddress.parse("etcd://localhost").endpoints())
                .containsExactly(URI.create("http://localhost:2379"));
        EtcdAddress three = EtcdAddress.parse("etcds://a.example:1,b-2.example,10.0.0.3:3/");
        assertThat(three.tls()).isTrue();
        assertThat(three.endpoints())
                .containsExactly(
                        URI.create("https://a.example:1"),
                        URI.create("https://b-2.example:2379"),
                        URI.create("https://10.0.0.3:3"));
        assertThat(EtcdAddress.parse("etcd://[::1]:4").endpoints()).containsExactly(URI.create("http://[::1]:4"));
    }

    @Test
    void credentials_areDecodedAndNotShown() {
        EtcdAddress address = EtcdAddress.parse("etcd://me:a%40b+c:d@a:1,b:2");
        Credentials account = address.account(Settings.NONE, "");
        assertThat(account.user()).hasValue("me");
        assertThat(account.password()).hasValue("a@b+c:d");
        assertThat(address.endpoints()).hasSize(2);
        assertThat(address + " " + address.withoutPassword()).isEqualTo("etcd at a:1,b:2 etcd://me@a:1,b:2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"p^w", "p@w", "p#w?", "p w"})
    void passwordWithoutEncoding_isAccepted(String password) {
        EtcdAddress address = EtcdAddress.parse("etcd://me:" + password + "@[::1]:1,[::2]");
        assertThat(address.account(Settings.NONE, "").password()).hasValue(password);
        assertThat(address).hasToString("etcd at [::1]:1,[::2]:2379");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "redis://a            | redis",
                "etcd:///             | host",
                "etcd://a,,b          | invalid host or port",
                "etcd://a,b:x         | invalid host or port",
                "etcd://a/prefix      | key-prefix",
                "etcd://secret@a      | without a password",
                "etcd://:secret@a     | without a user",
                "etcd://u:secret%@a   | %25"
            })
    void malformedUri_isRefusedWithoutPassword(String uri, String message) {
        assertThatThrownBy(() -> EtcdAddress.parse(uri).account(Settings.NONE, ""))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining("secret");
    }
}
