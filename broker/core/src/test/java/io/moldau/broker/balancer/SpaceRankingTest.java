package io.moldau.broker.balancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.disk.DiskSpaceThresholds;
import io.moldau.broker.storage.AssignedReplicas;
import io.moldau.broker.storage.LogManager;
import io.moldau.env.Clock;
import io.moldau.env.sim.SimDisk;
import io.moldau.log.directory.LogDirectory;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.MoveReason;
import io.moldau.metadata.PartitionId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/// Tests the directories that [LogManager] selects with the ranking.
class SpaceRankingTest {
    private static final long MIB = 1 << 20;
    private static final Uuid TOPIC_ID = new Uuid(1, 1);

    private final List<SpaceRanking.Space> spaces = new ArrayList<>();
    private ClusterImage image = ClusterImage.empty();

    private void addDirectory(String fileSystem, long capacityMib, long freeMib) {
        var disk = new SimDisk(1);
        var logs = LogDirectory.open(Path.of("/" + spaces.size()), disk, Clock.system(), 8);
        var directory = DataDir.of(logs, disk, DiskSpaceThresholds.NONE, 0);
        disk.setFreeBytes(freeMib * MIB);
        directory.check(0);
        spaces.add(new SpaceRanking.Space(directory, fileSystem, capacityMib * MIB, freeMib * MIB));
    }

    /// Returns the directories of four new replicas.
    private List<String> assign() {
        try (var logs =
                new LogManager(
                        spaces.stream().map(SpaceRanking.Space::directory).toList(),
                        AssignedReplicas.inMemory())) {
            logs.setRanking(new SpaceRanking(() -> spaces, () -> image, () -> 85));
            return IntStream.range(0, 4)
                    .mapToObj(i -> logs.assignDirectory(new TopicPartition("orders", i), TOPIC_ID))
                    .map(directory -> directory.root().toString())
                    .toList();
        }
    }

    private void startMoves() {
        var state = image.balancer();
        for (int i = 0; i < 4; i++) {
            state =
                    state.withMoves(
                            state.moves().plus(new PartitionId(TOPIC_ID, i), MoveReason.RESTORE));
        }
        image = new ImageEdit(image).balancer(state).build();
    }

    @Test
    void newPartitionsAreSpreadOverTheDisksBelowTheLimit() {
        addDirectory("a", 10_000, 1_400);
        addDirectory("b", 1_000, 200);
        addDirectory("c", 1_000, 900);

        assertThat(assign()).containsExactly("/1", "/2", "/1", "/2");
    }

    @Test
    void aMovedReplicaGoesToTheDiskWithTheMostRoomBelowTheLimit() {
        addDirectory("a", 10_000, 1_600);
        addDirectory("b", 1_000, 900);
        startMoves();

        assertThat(assign()).containsOnly("/1");
    }

    @Test
    void directoriesOnOneFileSystemAreEquallyGood() {
        addDirectory("a", 1_000, 900);
        addDirectory("a", 1_000, 899);
        startMoves();

        assertThat(assign()).containsExactly("/0", "/1", "/0", "/1");
    }
}
