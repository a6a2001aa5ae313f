package io.moldau.metadata;

import static io.moldau.metadata.Images.id;
import static io.moldau.metadata.Images.node;
import static io.moldau.metadata.Images.topic;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.codec.CommandCodec;
import io.moldau.metadata.machine.MetadataState;
import io.moldau.proto.metadata.Command;
import io.moldau.testing.Allocations;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class OffsetBlockTest {
    private static final int TOPICS = 3;
    private static final int PARTITIONS = 200;

    /// Creates three topics. Commits may also refer to a fourth topic and to partitions that do not
    /// exist.
    private static MetadataState state() {
        var state = new MetadataState();
        state.apply(node(1, 1, null));
        for (int number = 1; number <= TOPICS; number++) {
            state.apply(topic("t" + number, number, PARTITIONS, 1));
        }
        return state;
    }

    @Provide
    Arbitrary<CommitOffsets> commits() {
        var partition =
                Combinators.combine(
                                Arbitraries.integers().between(0, PARTITIONS + 10),
                                Arbitraries.longs().greaterOrEqual(0),
                                Arbitraries.integers().between(-1, 3),
                                Arbitraries.of("", "", "note", "žluťoučký kůň"))
                        .as(PartitionCommit::new);
        var topics =
                Combinators.combine(
                                Arbitraries.integers().between(1, TOPICS + 1),
                                partition.list().ofMaxSize(150))
                        .as((number, rows) -> new TopicCommits(id(number), "t" + number, rows))
                        .list()
                        .ofMaxSize(4);
        return Combinators.combine(
                        Arbitraries.of("g", "skupina č. 1"),
                        Arbitraries.longs(),
                        Arbitraries.longs(),
                        topics)
                .as((group, time, expiry, rows) ->
                        new CommitOffsets(group, time, expiry, rows, -1));
    }

    /// Compares with a simple model that puts each offset into a map.
    @Property(tries = 200)
    void containsTheCommittedOffsets(@ForAll("commits") CommitOffsets commit) throws IOException {
        var expected = new HashMap<TopicPartition, OffsetAndMetadata>();
        for (var rows : commit.topics()) {
            for (var row : rows.partitions()) {
                if (row.partition() < PARTITIONS && !rows.topicId().equals(id(TOPICS + 1))) {
                    expected.put(
                            new TopicPartition(rows.topic(), row.partition()),
                            new OffsetAndMetadata(
                                    row.offset(),
                                    row.leaderEpoch(),
                                    row.metadata(),
                                    commit.commitTimestampMs(),
                                    commit.expireTimestampMs(),
                                    rows.topicId()));
                }
            }
        }
        var sent = CommandCodec.encode(CommandCodec.forLog(commit)).toByteArray();
        var state = state();

        state.apply(CommandCodec.decode(Command.parseFrom(sent)));

        assertThat(state.offsets().all(commit.group())).isEqualTo(expected);
        assertThat(state.offsets().groups()).hasSize(expected.isEmpty() ? 0 : 1);
    }

    /// Bounds the size of a commit of 50 partitions, and the memory that each node allocates to
    /// apply it.
    @Test
    void applyingABlockAllocatesLittleMemory() throws IOException {
        var rows = new ArrayList<PartitionCommit>();
        for (int partition = 0; partition < 50; partition++) {
            rows.add(new PartitionCommit(partition, 1_000_000 + partition, 3, ""));
        }
        var commit =
                new CommitOffsets("g", 1, -1, List.of(new TopicCommits(id(1), "t1", rows)), -1);
        var sent = CommandCodec.encode(CommandCodec.forLog(commit)).toByteString();
        assertThat(sent.size()).isLessThan(350);
        var state = state();

        long minAllocatedBytes = Long.MAX_VALUE;
        for (int i = 0; i < 100; i++) {
            long before = Allocations.ofThisThread();
            state.apply(CommandCodec.decode(Command.parseFrom(sent)));
            minAllocatedBytes = Math.min(minAllocatedBytes, Allocations.ofThisThread() - before);
        }

        assertThat(minAllocatedBytes).isLessThan(2_500);
    }
}
