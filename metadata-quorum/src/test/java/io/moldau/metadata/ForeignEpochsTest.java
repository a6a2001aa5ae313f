package io.moldau.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.decision.ClusterRecovery;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ForeignEpochsTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "new, 0, 0, 0",
        "many elections, 150000, 290000, 0",
        "recovered, 100007, 100012, 0",
        "restored, 100007, 0, 100000",
        "restored and moved, 100009, 31, 100000",
        "restored and recovered, 200009, 100031, 100000",
        "recovered and restored, 200007, 0, 200000"
    })
    void onlyCopiedBatchesAreForeign(String history, int leaderEpoch, int partitionEpoch, int end) {
        int increment = ClusterRecovery.EPOCH_INCREMENT;

        assertThat(ForeignEpochs.end(leaderEpoch, partitionEpoch)).as(history).isEqualTo(end);
        assertThat(ForeignEpochs.end(leaderEpoch + increment, partitionEpoch + increment))
                .isEqualTo(end);
    }

    @Test
    void aContinuedPartitionHasTheSameForeignBatches() {
        var nodes = List.of(1);
        var restored = new PartitionImage(1, 100_009, 31, nodes, nodes, List.of(), List.of());

        int partitionEpoch = ForeignEpochs.partitionEpochContinuing(restored, 300_012);

        assertThat(ForeignEpochs.end(300_012, partitionEpoch)).isEqualTo(100_000);
    }

    @Test
    void theSameBatchesAreForeignAfterAnyNumberOfChanges() {
        var image =
                Images.after(
                        new MetadataCommand.RaiseFeatureLevel("", FeatureLevel.NEWEST),
                        Images.cluster(2));
        image = Images.after(Images.topic("t", 9, 1, 2), image);
        var old =
                image.partition("t", 0)
                        .withEpochs(ForeignEpochs.RANGE + 7, ForeignEpochs.RANGE - 1);
        image = new ImageEdit(image).put(new TopicImage(Images.id(9), "t", List.of(old))).build();

        var next =
                Images.after(Images.isr(Images.id(9), 0, image, old.leader()), image)
                        .partition("t", 0);

        assertThat(next.partitionEpoch()).isEqualTo(ForeignEpochs.RANGE);
        assertThat(ForeignEpochs.end(next)).isEqualTo(ForeignEpochs.RANGE);
    }
}
