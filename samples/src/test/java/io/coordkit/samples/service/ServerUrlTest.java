package io.coordkit.samples.service;

import static io.coordkit.samples.service.DbKind.MYSQL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** URLs with a password are rejected, and the message does not show the password. */
class ServerUrlTest {
    private static final String FLAG = "--order-db";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "jdbc:mysql://localhost/orders",
                "jdbc:mysql://10.0.0.1:3307/orders?user=ann&sslMode=DISABLED",
                "jdbc:mysql://[::1]:3306/my_orders-2"
            })
    void wellFormedUrl_isAccepted(String url) {
        assertThat(ServerUrl.parse(MYSQL, FLAG, url).text()).isEqualTo(url);
        assertThat(ServerUrl.parse(MYSQL, FLAG, url).place()).isEqualTo(url.split("\\?", 2)[0]);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "jdbc:mysql://localhost/orders?user=ann&password=s3cret",
                "jdbc:mysql://localhost/orders?PASSWORD=s3cret",
                "jdbc:mysql://localhost/orders?pass%77ord=s3cret",
                "jdbc:mysql://localhost/orders?password1=s3cret",
                "jdbc:mysql://localhost/orders?trustCertificateKeyStorePassword=s3cret",
                "jdbc:mysql://ann:s3cret@localhost/orders",
                "jdbc:mysql://address=(host=localhost)(password=s3cret)/orders",
                "jdbc:mysql://(host=localhost,password=s3cret)/orders",
                "jdbc:mariadb://ann:s3cret@localhost/orders",
                "mysql://ann:s3cret@localhost/orders?x=%zz",
                "jdbc:h2:mem:;PASSWORD=s3cret"
            })
    void urlWithAPassword_isRefused_andThePasswordIsNotShown(String url) {
        assertThatThrownBy(() -> ServerUrl.parse(MYSQL, FLAG, url))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining(FLAG)
                .hasMessageNotContaining("s3cret");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "localhost",
                "jdbc:mysql://localhost",
                "jdbc:mysql://localhost/",
                "jdbc:mysql:///orders",
                "jdbc:postgresql://h/orders"
            })
    void malformedUrl_isRefused_withTheRightForm(String url) {
        assertThatThrownBy(() -> ServerUrl.parse(MYSQL, FLAG, url))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining(FLAG + " must look like jdbc:mysql://");
    }

    @Test
    void malformedEscape_isRefused() {
        assertThatThrownBy(() -> ServerUrl.parse(MYSQL, FLAG, "jdbc:mysql://localhost/orders?%zz=1"))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining(FLAG);
    }
}
