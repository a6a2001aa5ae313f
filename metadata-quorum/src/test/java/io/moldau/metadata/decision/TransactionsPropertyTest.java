package io.moldau.metadata.decision;

import static io.moldau.metadata.Images.id;
import static io.moldau.metadata.Images.node;
import static io.moldau.metadata.Images.topic;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.LogPosition;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AddPartitionsToTxn;
import io.moldau.metadata.MetadataCommand.CommitBlock;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.MetadataCommand.ConfirmTxnMarkers;
import io.moldau.metadata.MetadataCommand.DeleteGroup;
import io.moldau.metadata.MetadataCommand.DeleteOffsets;
import io.moldau.metadata.MetadataCommand.DeleteTopic;
import io.moldau.metadata.MetadataCommand.EndTransaction;
import io.moldau.metadata.MetadataCommand.ExpireTransactionalIds;
import io.moldau.metadata.MetadataCommand.InitProducerId;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.TxnMarker;
import io.moldau.metadata.MetadataCommand.TxnOffsetCommit;
import io.moldau.metadata.OffsetBlock;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionCommit;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.TopicCommits;
import io.moldau.metadata.TopicPartitions;
import io.moldau.metadata.TransactionSpan;
import io.moldau.metadata.TransactionsImage;
import io.moldau.metadata.machine.MetadataState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tuple;
import net.jqwik.api.Tuple.Tuple2;
import org.apache.kafka.common.Uuid;

/// Uses few producers, epochs and partitions, so that the commands often interact.
class TransactionsPropertyTest extends MetadataStateProperties {
    private static final List<String> IDS = List.of("x", "y");

    @Override
    @Provide
    Arbitrary<List<MetadataCommand>> commands() {
        return command()
                .list()
                .ofMaxSize(80)
                .map(TransactionsPropertyTest::mostlyInTheCurrentEpoch);
    }

    /// Rewrites three in four offset commit and end commands to use the producer's current epoch.
    /// Otherwise two transactions would rarely have pending offsets at the same time.
    private static List<MetadataCommand> mostlyInTheCurrentEpoch(List<MetadataCommand> generated) {
        var state = initialState();
        var commands = new ArrayList<MetadataCommand>();
        for (var command : generated) {
            var next =
                    commands.size() % 4 == 0
                            ? command
                            : inCurrentEpoch(command, state.image().transactions());
            state.apply(next);
            commands.add(next);
        }
        return commands;
    }

    private static MetadataCommand inCurrentEpoch(
            MetadataCommand command, TransactionsImage transactions) {
        return switch (command) {
            case TxnOffsetCommit(var id, _, var addsGroup, var offsets, var nowMs, _)
                    when transactions.get(id) != null ->
                    new TxnOffsetCommit(
                            id,
                            transactions.get(id).producer(),
                            addsGroup,
                            offsets,
                            nowMs,
                            transactions.get(id).aborts());
            case EndTransaction(var id, _, var isCommit, var bumpEpoch, var nowMs)
                    when transactions.get(id) != null ->
                    new EndTransaction(
                            id, transactions.get(id).producer(), isCommit, bumpEpoch, nowMs);
            default -> command;
        };
    }

    private static Arbitrary<MetadataCommand> command() {
        var id = Arbitraries.of(IDS);
        var producer =
                Combinators.combine(
                                Arbitraries.longs().between(0, 2),
                                Arbitraries.shorts().between((short) 0, (short) 4))
                        .as(ProducerEpoch::new);
        var number = Arbitraries.integers().between(0, 3);
        return Arbitraries.frequencyOf(
                List.of(
                        tuple(1, id.map(name -> new InitProducerId(name, 60_000, null, 5))),
                        tuple(
                                1,
                                Combinators.combine(id, producer)
                                        .as((name, p) -> new InitProducerId(name, 1, p, 6))),
                        tuple(4, Combinators.combine(id, producer, number).as(Step::addPartition)),
                        tuple(8, Combinators.combine(id, producer, number).as(Step::commit)),
                        tuple(4, Combinators.combine(id, producer, number).as(Step::end)),
                        tuple(2, Combinators.combine(producer, number).as(Step::confirmMarker)),
                        tuple(1, id.map(name -> new ExpireTransactionalIds(List.of(name), 7))),
                        tuple(2, number.map(n -> new CommitBlock(Step.block(n, 1_000 + n)))),
                        tuple(1, number.map(Step::delete)),
                        tuple(1, Arbitraries.just(new DeleteGroup("g", -1))),
                        tuple(1, number.map(n -> new DeleteTopic(id(n + 1)))),
                        tuple(1, number.map(n -> topic("t" + (n + 1), n + 1, 2, 1)))));
    }

    private static Tuple2<Integer, Arbitrary<MetadataCommand>> tuple(
            int weight, Arbitrary<? extends MetadataCommand> command) {
        return Tuple.of(weight, command.map(MetadataCommand.class::cast));
    }

    private static final class Step {
        static PartitionId partition(int n) {
            return new PartitionId(id(1 + n % 2), n / 2);
        }

        static MetadataCommand addPartition(String id, ProducerEpoch producer, int n) {
            return new AddPartitionsToTxn(
                    id, producer, List.of(partition(n)), n == 0 ? List.of("g") : List.of(), 8);
        }

        static MetadataCommand commit(String id, ProducerEpoch producer, int n) {
            long offset = n + 10L * producer.epoch() + 100L * IDS.indexOf(id);
            return new TxnOffsetCommit(id, producer, n != 1, block(n, offset), 10);
        }

        /// Returns offsets for the first partition of a topic, or for both.
        static OffsetBlock block(int n, long offset) {
            var rows =
                    IntStream.rangeClosed(0, n / 2)
                            .mapToObj(index -> new PartitionCommit(index, offset, -1, ""))
                            .toList();
            var topic = new TopicCommits(id(1 + n % 2), "t" + (1 + n % 2), rows);
            return new CommitOffsets("g", 9, -1, List.of(topic), -1).toBlock();
        }

        static MetadataCommand delete(int n) {
            return new DeleteOffsets(
                    "g", List.of(new TopicPartitions("t" + (1 + n % 2), List.of(n / 2))), -1);
        }

        static MetadataCommand end(String id, ProducerEpoch producer, int n) {
            return new EndTransaction(id, producer, n % 2 == 0, n < 3, 11);
        }

        static MetadataCommand confirmMarker(ProducerEpoch producer, int n) {
            var span =
                    n == 3
                            ? null
                            : new TransactionSpan(
                                    new LogPosition(n, 5), new LogPosition(n + 1, 9), n - 1);
            return new ConfirmTxnMarkers(List.of(new TxnMarker(producer, partition(n), span)));
        }
    }

    @Override
    MetadataState state() {
        return initialState();
    }

    private static MetadataState initialState() {
        var state = new MetadataState();
        state.apply(node(1, 7, null));
        state.apply(topic("t2", 2, 2, 1));
        state.apply(topic("t1", 1, 2, 1));
        state.apply(new RaiseFeatureLevel("", FeatureLevel.NEWEST));
        return state;
    }

    /// Each producer ID and epoch is assigned only once. A transactional offset becomes visible
    /// exactly when its transaction commits, unless a later command has written the same partition.
    @Property(tries = 500)
    void agreesWithASimpleModel(@ForAll("commands") List<MetadataCommand> commands) {
        var state = state();
        var model = new Model();
        for (var command : commands) {
            var before = state.image().transactions();
            if (state.apply(command) instanceof Outcome.Accepted outcome) {
                model.apply(command, outcome, before);
            }
            for (int n = 0; n < 4; n++) {
                var committed = state.offsets().get("g", "t" + (1 + n % 2), n / 2);
                assertThat(committed == null ? null : committed.offset())
                        .isEqualTo(model.offsets.get(Step.partition(n)));
            }
        }
    }

    private static final class Model {
        private final Map<PartitionId, Long> offsets = new HashMap<>();
        private final Map<ProducerEpoch, List<Write>> pending = new HashMap<>();
        private final Map<PartitionId, Integer> writtenAt = new HashMap<>();
        private final Set<ProducerEpoch> assignedEpochs = new HashSet<>();
        private final Set<Uuid> topics = new HashSet<>(Set.of(id(1), id(2)));

        private int position;

        private record Write(OffsetBlock block, int position) {}

        private void apply(MetadataCommand command, Outcome outcome, TransactionsImage before) {
            position++;
            switch (command) {
                case CommitBlock(var block) -> makeVisible(new Write(block, position));
                case DeleteOffsets(_, var requested, _) -> {
                    var topic = requested.getFirst();
                    var topicId = id(topic.topic().equals("t1") ? 1 : 2);
                    if (topics.contains(topicId)) {
                        delete(new PartitionId(topicId, topic.partitions().getFirst()));
                    }
                }
                case DeleteGroup _ -> IntStream.range(0, 4).forEach(n -> delete(Step.partition(n)));
                case InitProducerId begin ->
                        checkAssignedOnce(
                                begin.transactionalId(), begin.currentProducer(), outcome, before);
                case TxnOffsetCommit commit ->
                        pending.computeIfAbsent(commit.producer(), _ -> new ArrayList<>())
                                .add(new Write(commit.offsets(), position));
                case EndTransaction end -> {
                    var blocks = pending.remove(end.producer());
                    if (blocks != null && end.isCommit()) {
                        blocks.forEach(this::makeVisible);
                    }
                    if (end.bumpEpoch()) {
                        checkAssignedOnce(end.transactionalId(), end.producer(), outcome, before);
                    }
                }
                case MetadataCommand.CreateTopic create -> topics.add(create.topicId());
                case DeleteTopic(var id) -> {
                    topics.remove(id);
                    offsets.keySet().removeIf(partition -> partition.topicId().equals(id));
                }
                default -> {}
            }
        }

        private void makeVisible(Write write) {
            write.block()
                    .read((topicId, rows) -> {
                        for (int row = 0; row < rows.count(); row++) {
                            var partition = new PartitionId(topicId, rows.partition(row));
                            if (write.position() > writtenAt.getOrDefault(partition, 0)) {
                                if (topics.contains(topicId)) {
                                    offsets.put(
                                            partition, rows.get(partition.partition()).offset());
                                }
                                writtenAt.put(partition, write.position());
                            }
                        }
                    });
        }

        private void delete(PartitionId partition) {
            offsets.remove(partition);
            writtenAt.put(partition, position);
        }

        /// Checks that a new producer ID and epoch was never assigned before. A retry returns the
        /// current one.
        private void checkAssignedOnce(
                String id, ProducerEpoch requested, Outcome outcome, TransactionsImage before) {
            var assigned = ((Outcome.ProducerEpochAssigned) outcome).producer();
            var existing = before.get(id);
            boolean isNew = existing == null || !existing.producer().equals(assigned);
            if (isNew) {
                assertThat(assignedEpochs.add(assigned))
                        .as("%s assigned to %s", assigned, requested)
                        .isTrue();
            }
        }
    }
}
