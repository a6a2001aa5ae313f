package io.moldau.broker.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.replica.LogRemoval;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.PartitionImage;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Node 3 has a replica in leader epoch 5, and the metadata no longer assigns it.
class LogRemovalsTest {
    private static final PartitionImage ASSIGNED =
            PartitionImage.created(1, List.of(1, 3), List.of(1, 3)).withEpochs(5, 5);

    private static LogRemoval removalAfter(Map<Integer, Integer> removals) {
        var image = new ImageEdit(ClusterImage.empty()).featureLevel(FeatureLevel.NEWEST).build();
        var replicas = List.of(1, 2);
        var after =
                new PartitionImage(
                        1, 9, 9, replicas, replicas, List.of(), List.of(), List.of(), List.of(),
                        null, null, removals);
        return LogRemovals.ofMoved(3, ASSIGNED, after, image);
    }

    @Test
    void aRecordedRemovalDeletesTheLog() {
        assertThat(removalAfter(Map.of(3, 6))).isInstanceOf(LogRemoval.Delete.class);
    }

    @Test
    void laterElectionsDoNotHideARollbackOfTheReassignment() {
        assertThat(removalAfter(Map.of())).isInstanceOf(LogRemoval.SetAside.class);
        assertThat(removalAfter(Map.of(3, 2))).isInstanceOf(LogRemoval.SetAside.class);
    }
}
