package io.moldau.broker.tiering.owner;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.tiering.format.SegmentKey;
import io.moldau.metadata.backup.Backups;
import io.moldau.metadata.tier.KeyPrefixes;
import io.moldau.metadata.tier.TieredLogs;
import io.moldau.proto.backup.Backup;
import io.moldau.proto.backup.PinnedTopic;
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

    private static final TieredLogs LOGS = ENABLED.with(ENABLED.topics().get(TOPIC).with(LOG));

    private final KeyChecks checks = new KeyChecks("east", LOGS, Backups.EMPTY);

    /// Backup 17 needs the offsets 5 to 40.
    private static KeyChecks withBackup(TieredLogs logs, Backup.State state) {
        var pinned = PinnedTopic.newBuilder().addStartOffsets(5).addEndOffsets(40).build();
        var backup =
                Backup.newBuilder()
                        .setNumber(17)
                        .setState(state)
                        .putPins(LOG.getGeneration(), pinned);
        return new KeyChecks("east", logs, Backups.EMPTY.with(backup.build()));
    }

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

    @ParameterizedTest
    @ValueSource(strings = {"manifests/20260131T120000Z-17", "metadata/17"})
    void deletesABackupsObjectsOnlyOnceItIsDeleted(String name) {
        var key = "east/backups/" + name;

        assertThatThrownBy(() -> withBackup(LOGS, Backup.State.COMPLETE).checkDeletion(key))
                .hasMessageContaining("backup that was not deleted");
        assertThatCode(() -> withBackup(LOGS, Backup.State.DELETING).checkDeletion(key))
                .doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deletesASegmentOfABackupOnlyOnceThatIsDeleted(boolean isTopicDeleted) {
        var logs = isTopicDeleted ? TieredLogs.EMPTY : LOGS;
        var key = key("east", LOG, segment(0));

        assertThatThrownBy(() -> withBackup(logs, Backup.State.COMPLETE).checkDeletion(key))
                .hasMessageContaining("backup with number 17");
        assertThatCode(() -> withBackup(logs, Backup.State.DELETING).checkDeletion(key))
                .doesNotThrowAnyException();
    }

    @Test
    void allowsDeletingAnAbandonedUploadWithOffsetsThatABackupHas() {
        var key = key("east", LOG, segment(30).toBuilder().setNonce(1).build());

        assertThatCode(() -> withBackup(LOGS, Backup.State.COMPLETE).checkDeletion(key))
                .doesNotThrowAnyException();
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
