package io.coordkit.internal.assembly;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.config.internal.ParticipantSetting;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PartSettingsTest {
    private static final String OF_LOG = "coordkit.tcc.retention";

    private static Duration retentionOfParticipants(Map<String, String> values) {
        return ParticipantSetting.RETENTION.get(new PartSettings(ServiceDescription.of(values)).of("participants"));
    }

    @Test
    void participants_outlastALongerRetentionOfTheLog() {
        assertThat(retentionOfParticipants(Map.of(OF_LOG, "30d"))).hasDays(31);
        assertThat(retentionOfParticipants(Map.of(OF_LOG, "36500d"))).isEqualTo(ParticipantSetting.MAX_SAGA_RETENTION);
    }

    @Test
    void participants_keepTheirDefault_becauseOtherServicesMayCallThemToo() {
        assertThat(retentionOfParticipants(Map.of(OF_LOG, "1d"))).hasDays(8);
    }

    @Test
    void participants_keepTheirOwnSetting() {
        assertThat(retentionOfParticipants(Map.of(OF_LOG, "30d", "coordkit.participants.retention", "90d")))
                .hasDays(90);
    }
}
