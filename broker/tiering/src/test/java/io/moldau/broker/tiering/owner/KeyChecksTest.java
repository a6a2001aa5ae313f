package io.moldau.broker.tiering.owner;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.tiering.format.SegmentKey;
import io.moldau.metadata.tier.KeyPrefixes;
import io.moldau.metadata.tier.TieredLogs;
import io.moldau.proto.tiering.RemoteSegment;
import io.moldau.proto.tiering.TieredLog;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyChecksTest {
    private static final Uuid TOPIC = new Uuid(7, 7);
    private static final TieredLogs ENABLED = TieredLogs.EMPTY.withEnabled(TOPIC, "east");
    private static final TieredLog LOG =
            ENABLED.log(TOPIC, 0).toBuilder()
                    .setStartOffset(10)
                    .setOldest(segment(10))
                    .setNewest(segment(30))
                    .setEndOffset(40)
                    .build();

    private final KeyChecks checks =
            new KeyChecks("east", ENABLED.with(ENABLED.topics().get(TOPIC).with(LOG)));

    private static RemoteSegment segment(long start) {
        return RemoteSegment.newBuilder().setStartOffset(start).setEndOffset(start + 10).build();
    }

    private static String key(String clusterId, TieredLog log, RemoteSegment segment) {
        return KeyPrefixes.ofLog(clusterId, log) + SegmentKey.of(segment).name();
    }

    @ParameterizedTest
    @ValueSource(longs = {10, 30})
    void refusesToDeleteTheOldestAndTheNewestSegment(long start) {
        assertThatThrownBy(() -> checks.checkDeletion(key("east", LOG, segment(start))))
                .hasMessageContaining("starts at offset 10");
    }

    @Test
    void refusesTheKeysOfAnotherCluster() {
        var key = key("east2", LOG, segment(0));

        assertThatThrownBy(() -> checks.checkWrite(key)).hasMessageContaining("prefix");
        assertThatThrownBy(() -> checks.checkDeletion(key)).hasMessageContaining("prefix");
    }

    @Test
    void allowsDeletingExpiredAndAbandonedSegmentsAndThoseOfAnotherGeneration() {
        assertThatCode(
                        () -> {
                            checks.checkDeletion(key("east", LOG, segment(0)));
                            checks.checkDeletion(
                                    key("east", LOG, segment(30).toBuilder().setNonce(1).build()));
                            checks.checkDeletion(
                                    key(
                                            "east",
                                            LOG.toBuilder().setGeneration(9).build(),
                                            segment(10)));
                        })
                .doesNotThrowAnyException();
    }
}
