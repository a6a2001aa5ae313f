package io.moldau.broker.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.layout.TruncatedRecords;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.machine.MetadataMachine;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/// Node 3 has kept records of leader epoch 5, and the metadata no longer assigns it their
/// partition.
class TruncatedCopyRetentionTest {
    private static final Uuid TOPIC_ID = new Uuid(1, 10);
    private static final TruncatedRecords COPY =
            new TruncatedRecords(Path.of("stray"), TOPIC_ID, 0, 10, 20, 10, 0, 5, false);
    private static final ClusterImage EMPTY =
            new ImageEdit(ClusterImage.empty()).featureLevel(FeatureLevel.NEWEST).build();

    private static ClusterImage withRemovals(Map<Integer, Integer> removals) {
        var replicas = List.of(1, 2);
        var partition =
                new PartitionImage(
                        1, 9, 9, replicas, replicas, List.of(), List.of(), List.of(), List.of(),
                        null, null, removals);
        return new ImageEdit(EMPTY)
                .put(new TopicImage(TOPIC_ID, "orders", List.of(partition)))
                .build();
    }

    private static boolean isDeleted(ClusterImage image, long nowMs) {
        var retention = new TruncatedCopyRetention(List::of, _ -> null);
        retention.start(3, image);
        return retention.isObsolete(COPY, nowMs);
    }

    @Test
    void aRecordedRemovalOfTheReplicaDeletesTheCopy() {
        assertThat(isDeleted(withRemovals(Map.of(3, 6)), 0)).isTrue();
    }

    @Test
    void aRecordedDeletionOfTheTopicDeletesTheCopy() {
        var deleted =
                MetadataMachine.decide(
                        new MetadataCommand.DeleteTopic(TOPIC_ID), withRemovals(Map.of()));

        assertThat(isDeleted(deleted.image(), 0)).isTrue();
    }

    @Test
    void afterARollbackOfTheMetadataTheCopyStaysUntilItExpires() {
        assertThat(List.of(EMPTY, withRemovals(Map.of()), withRemovals(Map.of(3, 2))))
                .noneMatch(image -> isDeleted(image, 0))
                .allMatch(image -> isDeleted(image, COPY.expiresAtMs()));
    }
}
