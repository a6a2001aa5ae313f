package io.moldau.metadata.decision;

import static io.moldau.metadata.QuotaKey.CONNECTION_CREATION_RATE;
import static io.moldau.metadata.QuotaKey.PRODUCER_BYTE_RATE;
import static io.moldau.metadata.QuotaKey.REQUEST_PERCENTAGE;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.MetadataCommand.AlterQuotas;
import io.moldau.metadata.MetadataCommand.QuotaChange;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.QuotaEntity;
import io.moldau.metadata.QuotaEntity.Name;
import io.moldau.metadata.QuotaKey;
import io.moldau.metadata.machine.MetadataMachine;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class QuotaDecisionsTest {
    private static final QuotaEntity EDU = QuotaEntity.ofUser(new Name("edu"));
    private static final QuotaEntity DEFAULT_IP = QuotaEntity.ofIp(Name.DEFAULT);

    private static final ClusterImage READY =
            new ImageEdit(ClusterImage.empty())
                    .featureLevel(FeatureLevel.SECURITY.number())
                    .build();

    private static Decision alter(
            ClusterImage image, QuotaEntity entity, QuotaKey key, @Nullable Double value) {
        return MetadataMachine.decide(
                new AlterQuotas(entity, List.of(new QuotaChange(key, value))), image);
    }

    private static void assertRejected(Decision decision) {
        assertThat(decision.outcome())
                .isInstanceOfSatisfying(
                        Outcome.Rejected.class,
                        rejected -> assertThat(rejected.error()).isEqualTo(Errors.INVALID_REQUEST));
    }

    @Test
    void keepsAQuotaUntilItIsRemoved() {
        var set = alter(READY, EDU, PRODUCER_BYTE_RATE, 1000.0).image();

        var removed = alter(set, EDU, PRODUCER_BYTE_RATE, null).image();

        assertThat(set.quotas()).isEqualTo(Map.of(EDU, Map.of(PRODUCER_BYTE_RATE, 1000.0)));
        assertThat(removed.quotas()).isEmpty();
    }

    @Test
    void keepsOtherQuotasOfTheSameUser() {
        var first = alter(READY, EDU, PRODUCER_BYTE_RATE, 1000.0).image();

        var both = alter(first, EDU, REQUEST_PERCENTAGE, 12.5).image();

        assertThat(both.quotas())
                .isEqualTo(
                        Map.of(EDU, Map.of(PRODUCER_BYTE_RATE, 1000.0, REQUEST_PERCENTAGE, 12.5)));
    }

    @Test
    void settingTheSameValueReturnsTheSameImage() {
        var image = alter(READY, EDU, PRODUCER_BYTE_RATE, 1000.0).image();

        assertThat(alter(image, EDU, PRODUCER_BYTE_RATE, 1000.0).image()).isSameAs(image);
    }

    @Test
    void rejectionBelowTheSecurityLevelNamesTheUpgradeCommand() {
        var decision = alter(ClusterImage.empty(), EDU, PRODUCER_BYTE_RATE, 1000.0);

        assertThat(decision.outcome().toString()).contains("moldau cluster upgrade finalize");
        assertThat(decision.image().quotas()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(doubles = {0, -1, 1000.5, Double.NaN, Double.POSITIVE_INFINITY, 1e19})
    void rejectsInvalidRates(double rate) {
        assertRejected(alter(READY, EDU, PRODUCER_BYTE_RATE, rate));
    }

    @Test
    void connectionCreationRateIsExclusiveToIpEntities() {
        var image = READY;

        assertRejected(alter(image, DEFAULT_IP, PRODUCER_BYTE_RATE, 5.0));
        assertRejected(alter(image, EDU, CONNECTION_CREATION_RATE, 5.0));
        assertThat(alter(image, DEFAULT_IP, CONNECTION_CREATION_RATE, 5.0).outcome())
                .isEqualTo(new Outcome.Done());
    }
}
