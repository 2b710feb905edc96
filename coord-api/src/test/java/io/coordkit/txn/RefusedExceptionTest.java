package io.coordkit.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.BranchReply.Code;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullAndEmptySource;
import org.junit.jupiter.params.provider.ValueSource;

class RefusedExceptionTest {
    @ParameterizedTest
    @NullAndEmptySource
    @ValueSource(strings = {"withdrawal_count_limit_exceeded", "do not honor", "gr\u00f6\u00dfe", "a\nb"})
    void aMalformedCode_isLeftOut(@Nullable String code) {
        BranchReply.Refused plain = new BranchReply.Refused(Code.BUSINESS, "no");

        assertThat(List.of(new RefusedException(code, "no").toReply(), plain.withBusinessCode(code)))
                .containsOnly(plain)
                .allMatch(refused -> refused.businessCode().isEmpty());
    }

    @Test
    @SuppressWarnings("NullAway")
    void anyReason_leavesTheRefusalAndItsCode() {
        for (String reason : Arrays.asList(null, "", "\0\ud800", "a\u001fbusy", "password=x ".repeat(10_000))) {
            assertThat(new RefusedException(reason).toReply().businessCode()).isEmpty();
            assertThat(new RefusedException("declined", reason).toReply().businessCode())
                    .isEqualTo("declined");
        }
        assertThat(new BranchReply.Refused(Code.BUSINESS, null).reason()).isEmpty();
    }
}
