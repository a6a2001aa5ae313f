package io.moldau.metadata.decision;

import static io.moldau.metadata.Images.after;
import static io.moldau.metadata.Images.cluster;
import static io.moldau.metadata.Images.id;
import static io.moldau.metadata.Images.isr;
import static io.moldau.metadata.Images.topic;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand.AlterPartition;
import io.moldau.metadata.MetadataCommand.AlterPartitionBatch;
import io.moldau.metadata.MetadataCommand.IsrMember;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.codec.CommandCodec;
import io.moldau.metadata.machine.MetadataMachine;
import io.moldau.proto.metadata.Command;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;

class AlterPartitionBatchTest {
    private static final int TOPICS = 3;
    private static final int PARTITIONS = 3;

    private static ClusterImage image() {
        var image = cluster(3);
        for (int number = 1; number <= TOPICS; number++) {
            image = after(topic("t" + number, number, PARTITIONS, 3), image);
        }
        return image;
    }

    /// Many of the changes are valid; others are stale or refer to unknown partitions.
    @Provide
    Arbitrary<List<AlterPartition>> changes() {
        var isr =
                Arbitraries.of(1, 2, 3)
                        .set()
                        .ofMinSize(1)
                        .map(ids -> ids.stream().map(id -> new IsrMember(id, id)).toList());
        return Combinators.combine(
                        Arbitraries.integers().between(1, TOPICS + 1),
                        Arbitraries.integers().between(0, PARTITIONS),
                        Arbitraries.of(0, 0, 0, 1),
                        Arbitraries.integers().between(0, 2),
                        isr)
                .as((topic, partition, leaderEpoch, partitionEpoch, members) ->
                        new AlterPartition(
                                id(topic), partition, leaderEpoch, partitionEpoch, members))
                .list()
                .ofMaxSize(40);
    }

    @Property(tries = 200)
    void aBatchEqualsApplyingItsChangesInOrder(@ForAll("changes") List<AlterPartition> changes)
            throws IOException {
        var outcomes = new ArrayList<Outcome>();
        var expected = image();
        for (var change : changes) {
            var decision = MetadataMachine.decide(change, expected);
            expected = decision.image();
            outcomes.add(decision.outcome());
        }
        var sent = CommandCodec.encode(new AlterPartitionBatch(changes)).toByteArray();

        var decision =
                MetadataMachine.decide(CommandCodec.decode(Command.parseFrom(sent)), image());

        assertThat(decision.outcome()).isEqualTo(new Outcome.BatchOutcome(outcomes));
        assertThat(decision.image().topics()).containsExactlyElementsOf(expected.topics());
    }

    /// Models a node with 1,000 partitions rejoining the ISRs. As separate commands, the changes
    /// take 36 bytes each.
    @Test
    void aBatchTakesAFewBytesPerPartition() {
        var image = after(topic("many", 9, 1000, 3), cluster(3));
        var changes = new ArrayList<AlterPartition>();
        for (int partition = 0; partition < 1000; partition++) {
            changes.add(isr(id(9), partition, image, 1, 2, 3));
        }

        var encoded = CommandCodec.encode(new AlterPartitionBatch(changes));

        assertThat(encoded.getSerializedSize()).isLessThan(5_000);
    }
}
