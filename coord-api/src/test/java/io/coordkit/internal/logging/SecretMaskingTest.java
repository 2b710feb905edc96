package io.coordkit.internal.logging;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretMaskingTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "must be redis://[[user:]password@]host[:port][/database]",
                "must be etcd://[user:password@]host[:port]",
                "Cannot open jdbc:absent:shop?password=***. Add the driver",
                "Cannot open jdbc:absent:shop?password=*** (no driver)"
            })
    void hide_leavesHelpAndAdviceAlone(String message) {
        assertThat(SecretMasking.hide(message)).isEqualTo(message);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"redis://[user:s3cret@]host", "a?password=***s3cret", "a?password=two s3cret", "//u:s3cret@h"})
    void hide_removesSecretsThatLookSimilar(String message) {
        assertThat(SecretMasking.hide(message)).doesNotContain("s3cret");
    }
}
