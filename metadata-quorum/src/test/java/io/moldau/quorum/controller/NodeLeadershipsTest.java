package io.moldau.quorum.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.Images;
import io.moldau.metadata.decision.LeadershipCounts;
import io.moldau.metadata.machine.MetadataMachine;
import java.util.Random;
import org.junit.jupiter.api.Test;

class NodeLeadershipsTest {
    private static final int NODES = 4;

    @Test
    void equalsAPassOverAllTopicsAfterRandomChanges() {
        int nonEmpty = 0;
        for (long seed = 0; seed < 30; seed++) {
            var random = new Random(seed);
            var image = Images.after(Images.topic("first", 1000, 8, 2), Images.cluster(NODES));
            var leaderships = new NodeLeaderships(1, image);
            for (int step = 1; step <= 100; step++) {
                image = change(image, random, step);
                if (random.nextBoolean()) {
                    int pending = LeadershipCounts.pendingTransfers(1, image);
                    assertThat(leaderships.pendingTransfers(image))
                            .as("seed %s", seed)
                            .isEqualTo(pending);
                    assertThat(leaderships.partitions(image))
                            .as("seed %s", seed)
                            .isEqualTo(LeadershipCounts.ledBy(1, image.topics()));
                    nonEmpty += Integer.signum(pending);
                }
            }
        }
        assertThat(nonEmpty).isGreaterThan(100);
    }

    private static ClusterImage change(ClusterImage image, Random random, int step) {
        int node = 1 + random.nextInt(NODES);
        var name = "t" + random.nextInt(10);
        var topic = image.topic(name);
        return switch (random.nextInt(6)) {
            case 0 -> MetadataMachine.decide(Images.fence(node, image), image).image();
            case 1, 2 -> MetadataMachine.decide(Images.unfence(node, image), image).image();
            case 3 -> topic == null ? image : new ImageEdit(image).remove(topic).build();
            default ->
                    MetadataMachine.decide(
                                    Images.topic(name, step, 3, 1 + random.nextInt(2)), image)
                            .image();
        };
    }

    @Test
    void anImageWithTheSameLeadersKeepsTheResult() {
        var image = Images.after(Images.topic("first", 1, 8, 2), Images.cluster(NODES));
        var fenced = Images.after(Images.fence(1, image), image);
        var leaderships = new NodeLeaderships(2, image);
        var before = leaderships.partitions(fenced);

        var unfenced = Images.after(Images.unfence(1, fenced), fenced);

        assertThat(leaderships.partitions(unfenced)).isNotEmpty().isSameAs(before);
    }
}
