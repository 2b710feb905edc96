package io.coordkit.console.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ApplicationIdentityTest {
    @ParameterizedTest
    @CsvSource({
        "com.shop.Main --password=a/b, lib/a.jar:lib/b.jar, ''",
        "com.shop.Main /run/secret, shop.jar, ''",
        "/opt/my shop/shop.jar --password=a/b, /opt/my shop/shop.jar, shop.jar",
        "C:\\shop\\shop.jar secret, C:\\shop\\shop.jar, shop.jar",
        "shop/com.shop.Main secret, '', ''",
        "'', '', ''"
    })
    void program_isNamedOnlyByItsJar(String command, String classPath, String name) {
        assertThat(ApplicationIdentity.program(command, classPath)).isEqualTo(name);
    }
}
