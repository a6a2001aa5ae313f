package io.moldau.metadata.decision;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.Images;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.MetadataCommand.ChangeTiering;
import io.moldau.metadata.MetadataCommand.ConfigChange;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.PurgeTopic;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.RestoreTopic;
import io.moldau.metadata.MetadataCommand.SetClusterId;
import io.moldau.metadata.MetadataCommand.TrashTopic;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.codec.CommandCodec;
import io.moldau.metadata.codec.SnapshotCodec;
import io.moldau.metadata.machine.MetadataState;
import io.moldau.metadata.tier.KeyPrefixes;
import io.moldau.metadata.tier.TieredLogs;
import io.moldau.proto.tiering.CommitSegment;
import io.moldau.proto.tiering.LogChange;
import io.moldau.proto.tiering.MoveStart;
import io.moldau.proto.tiering.RemoteSegment;
import io.moldau.proto.tiering.TieredLog;
import io.moldau.proto.tiering.TieringChange;
import io.moldau.testing.Tier;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class TieringDecisionsTest {
    private static final Uuid ID = Images.id(7);

    private final MetadataState state = new MetadataState();

    @BeforeEach
    void registerNode() {
        state.apply(new SetClusterId("east"));
        state.apply(Images.node(1, 1, null));
        state.apply(Images.unfence(1, state.image()));
        state.apply(new RaiseFeatureLevel("east", FeatureLevel.TIERED_STORAGE.number()));
    }

    private static CreateTopic creation(int partitions) {
        return CreateTopic.withAutomaticPlacement(
                "orders", ID, partitions, 1, Map.of("remote.storage.enable", "true"), 1);
    }

    private Errors apply(MetadataCommand command) {
        return state.apply(CommandCodec.decode(CommandCodec.encode(command)))
                        instanceof Outcome.Rejected rejected
                ? rejected.error()
                : Errors.NONE;
    }

    private Errors alter(ConfigChange... changes) {
        return apply(
                new AlterConfigs(
                        new ConfigResource(ConfigResource.Type.TOPIC, "orders"),
                        List.of(changes),
                        false));
    }

    private static ChangeTiering command(long generation, int epoch, LogChange.Builder change) {
        return new ChangeTiering(
                TieringChange.newBuilder()
                        .setLog(
                                change.setTopicId(ID.toString())
                                        .setGeneration(generation)
                                        .setLeaderEpoch(epoch))
                        .build());
    }

    private static RemoteSegment segment(long number, long start, long end) {
        return RemoteSegment.newBuilder()
                .setNumber(number)
                .setStartOffset(start)
                .setEndOffset(end)
                .setRecordsBytes(128 << 20)
                .setEndPosition((number + 1) * (128 << 20))
                .setNonce(~number)
                .setMaxTimestampMs(1_800_000_000_000L + number)
                .setIndexBytes(4_000)
                .setIndexCrc(-1)
                .build();
    }

    private static LogChange.Builder commit(RemoteSegment segment) {
        return LogChange.newBuilder().setCommit(CommitSegment.newBuilder().setSegment(segment));
    }

    private Errors change(LogChange.Builder change) {
        return apply(
                command(
                        log().getGeneration(),
                        state.image().partition("orders", 0).leaderEpoch(),
                        change));
    }

    private TieredLog log() {
        return logs().log(ID, 0);
    }

    private TieredLogs logs() {
        return state.image().tieredLogs();
    }

    @Test
    void requiresItsFeatureLevel() {
        var older =
                Images.after(
                        new RaiseFeatureLevel("", FeatureLevel.TIERED_STORAGE.number() - 1),
                        Images.cluster(1));

        assertThat(FeatureDecisions.checkSupported(creation(1), older).message())
                .contains("upgrade finalize");
        assertThat(FeatureDecisions.checkSupported(command(1, 0, commit(segment(0, 0, 1))), older))
                .isNotNull();
        assertThat(FeatureDecisions.checkSupported(creation(1), state.image())).isNull();
    }

    @Test
    void commitsOnlyTheSegmentThatContinuesTheLog() {
        apply(creation(1));
        assertThat(change(commit(segment(0, 5, 10)))).isEqualTo(Errors.NONE);

        assertThat(change(commit(segment(0, 5, 10)))).as("repeated").isEqualTo(Errors.NONE);
        assertThat(change(commit(segment(0, 5, 12)))).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(change(commit(segment(1, 11, 20)))).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(change(commit(segment(1, 9, 20)))).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(change(commit(segment(1, 10, 20)))).isEqualTo(Errors.NONE);
        assertThat(
                        List.of(
                                log().getStartOffset(),
                                log().getEndOffset(),
                                TieredLogs.sizeBytes(log())))
                .containsExactly(5L, 20L, 256L << 20);
    }

    @Test
    void rejectsAnEarlierLeaderAndAnEarlierGeneration() {
        apply(creation(1));
        apply(Images.fence(1, state.image()));
        assertThat(apply(command(1, 0, commit(segment(0, 0, 10)))))
                .isEqualTo(Errors.FENCED_LEADER_EPOCH);

        alter(
                ConfigChange.delete("remote.storage.enable"),
                ConfigChange.set("remote.log.delete.on.disable", "true"));
        alter(ConfigChange.set("remote.storage.enable", "true"));

        assertThat(apply(command(1, 1, commit(segment(0, 0, 10)))))
                .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(apply(command(2, 1, commit(segment(0, 0, 10))))).isEqualTo(Errors.NONE);
        assertThat(logs().state().getDroppedPrefixesList())
                .containsExactly(KeyPrefixes.ofTopic("east", ID.toString(), 1));
    }

    @Test
    void startOffsetWithinTheLogNeedsItsSegment() {
        apply(creation(1));
        change(commit(segment(0, 0, 10)));
        change(commit(segment(1, 10, 20)));
        var move = MoveStart.newBuilder().setOffset(10);

        assertThat(change(LogChange.newBuilder().setMoveStart(move)))
                .isEqualTo(Errors.INVALID_UPDATE_VERSION);
        assertThat(change(LogChange.newBuilder().setMoveStart(move.setOldest(segment(1, 10, 20)))))
                .isEqualTo(Errors.NONE);
        assertThat(TieredLogs.segmentCount(log())).isOne();
        change(LogChange.newBuilder().setMoveStart(MoveStart.newBuilder().setOffset(25)));
        assertThat(change(commit(segment(2, 20, 30))))
                .as("an upload that was in flight")
                .isEqualTo(Errors.INVALID_REQUEST);
        assertThat(
                        List.of(
                                log().getStartOffset(),
                                log().getEndOffset(),
                                TieredLogs.sizeBytes(log())))
                .containsExactly(25L, 25L, 0L);
    }

    @Test
    void noCommandDisablesTieringWithoutConfirmation() {
        apply(creation(1));

        assertThat(alter(ConfigChange.set("remote.storage.enable", "false")))
                .isEqualTo(Errors.INVALID_CONFIG);
        assertThat(alter(ConfigChange.delete("remote.storage.enable")))
                .isEqualTo(Errors.INVALID_CONFIG);
        assertThat(
                        apply(
                                new AlterConfigs(
                                        new ConfigResource(ConfigResource.Type.TOPIC, "orders"),
                                        List.of(),
                                        true)))
                .isEqualTo(Errors.INVALID_CONFIG);
        assertThat(log()).isNotNull();
    }

    @Test
    void objectsAreDroppedWhenTheTopicLeavesTheTrashAndTheMarkersLast() {
        apply(creation(1));
        change(commit(segment(0, 0, 10)));
        var before = logs();
        apply(new TrashTopic(ID, 1, 2));
        apply(new RestoreTopic(ID));
        apply(new TrashTopic(ID, 1, 2));
        assertThat(logs()).isEqualTo(before);

        apply(new PurgeTopic(ID));

        for (var prefix : List.of("east/topics/" + ID + "/1/", "east/markers/" + ID + "/1/")) {
            assertThat(logs().state().getDroppedPrefixesList()).containsExactly(prefix);
            apply(new ChangeTiering(TieringChange.newBuilder().setForgetPrefix(prefix).build()));
        }
        assertThat(logs().state().getDroppedPrefixesList()).isEmpty();
    }

    @Test
    void recoveredLogAcceptsOnlyAnAdoptionWhichStartsALeaderEpoch() {
        apply(creation(1));
        change(commit(segment(0, 0, 10)));
        var adopted =
                log().toBuilder().setNewest(segment(1, 10, 20)).setEndOffset(20).setNextNumber(2);
        state.restoreImage(
                ClusterRecovery.recover(state.image(), 1, Images.id(9), Set.of(), 0).image());
        int epoch = state.image().partition("orders", 0).leaderEpoch();

        assertThat(change(commit(segment(1, 10, 15)))).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(change(LogChange.newBuilder().setAdopt(adopted))).isEqualTo(Errors.NONE);
        assertThat(log()).isEqualTo(adopted.build());
        assertThat(state.image().partition("orders", 0).leaderEpoch()).isEqualTo(epoch + 1);
        assertThat(change(LogChange.newBuilder().setAdopt(adopted)))
                .isEqualTo(Errors.INVALID_REQUEST);
    }

    @Test
    void noClusterHasKeysWithinThoseOfAnother() {
        assertThat(KeyPrefixes.ofCluster("east/topics"))
                .doesNotStartWith(KeyPrefixes.ofCluster("east"));
        assertThat(KeyPrefixes.ofCluster("..")).isEqualTo("=2e==2e=/");
    }

    @Test
    void snapshotKeepsTheStateAndDoesNotGrowWithTheSegments() throws IOException {
        apply(creation(20));
        commitSegments(20, 0, 200);
        int early = snapshot().length;
        commitSegments(20, 200, 1_000);

        var restored = new MetadataState();
        SnapshotCodec.read(restored, new ByteArrayInputStream(snapshot()));

        assertThat(restored.image().tieredLogs()).isEqualTo(logs());
        assertThat(snapshot()).hasSizeLessThan(early * 11 / 10);
    }

    @Test
    @Tag(Tier.NIGHT)
    void tenMillionSegmentsNeedNoMoreMemoryThanTwentyThousand() throws IOException {
        apply(creation(10_000));
        commitSegments(10_000, 0, 2);
        long earlySnapshot = snapshot().length;
        long earlyHeap = liveHeapBytes();

        commitSegments(10_000, 2, 1_000);

        long lateSnapshot = snapshot().length;
        long lateHeap = liveHeapBytes();
        System.out.println(
                "snapshot bytes: "
                        + earlySnapshot
                        + " -> "
                        + lateSnapshot
                        + ", live heap bytes: "
                        + earlyHeap
                        + " -> "
                        + lateHeap);
        assertThat(TieredLogs.segmentCount(logs().log(ID, 9_999))).isEqualTo(1_000);
        assertThat(lateSnapshot)
                .as("only the numbers are longer")
                .isLessThan(earlySnapshot * 11 / 10);
        assertThat(lateHeap).isLessThan(earlyHeap * 11 / 10);
    }

    private void commitSegments(int partitions, int from, int to) {
        for (long number = from; number < to; number++) {
            var segment = segment(number, number * 100_000, (number + 1) * 100_000);
            for (int partition = 0; partition < partitions; partition++) {
                state.apply(
                        command(
                                1,
                                0,
                                commit(segment.toBuilder().setUploadEpoch(partition).build())
                                        .setPartition(partition)));
            }
        }
    }

    private byte[] snapshot() throws IOException {
        var out = new ByteArrayOutputStream();
        SnapshotCodec.write(state, out);
        return out.toByteArray();
    }

    private static long liveHeapBytes() {
        var memory = ManagementFactory.getMemoryMXBean();
        memory.gc();
        return memory.getHeapMemoryUsage().getUsed();
    }
}
