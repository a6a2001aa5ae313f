package io.moldau.broker.link.copy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.client.ClusterClient;
import io.moldau.broker.link.LinkedQuorum;
import io.moldau.broker.link.PausingStore;
import io.moldau.broker.partition.LinkedLog;
import io.moldau.broker.partition.ReplicaManagerFixture;
import io.moldau.cli.link.LinkNode;
import io.moldau.env.HostPort;
import io.moldau.log.AppendResult;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand.UnfenceNode;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.link.RaiseLeaderEpoch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs the sessions of a partition's leaders step by step, with a real source and real logs.
class DeposedLeaderTest {
    /// Stands for a transaction marker in a list of values.
    private static final String MARKER = "|";

    @TempDir static Path sourceDirectory;
    private static LinkNode source;

    @TempDir Path directory;
    private final List<Leader<?>> leaders = new ArrayList<>();
    private LinkedQuorum quorum;

    @BeforeAll
    static void startSource() {
        source = new LinkNode(sourceDirectory);
    }

    @AfterAll
    static void stopSource() {
        source.close();
    }

    @BeforeEach
    void link() throws Exception {
        quorum = new LinkedQuorum(source);
        quorum.change(
                LinkChange.newBuilder()
                        .setRaiseLeaderEpoch(
                                RaiseLeaderEpoch.newBuilder()
                                        .setTopicId(quorum.topicId.toString())
                                        .setNewLeaderEpoch(10)));
    }

    @AfterEach
    void stopLeaders() {
        leaders.forEach(Leader::close);
    }

    /// The leader of the current epoch. Its replica learns of no later one.
    private final class Leader<P extends BrokerSession.Assignment> {
        final PausingStore metadata = new PausingStore(quorum.store);
        final ReplicaManagerFixture replicas =
                new ReplicaManagerFixture(directory.resolve("node" + leaders.size()));
        final ClusterClient client = quorum.source.newClient();
        final BrokerSession<P> session;
        final PartitionTask task;
        P assignment;

        Leader(Function<CopyContext, BrokerSession<P>> sessions) throws IOException {
            leaders.add(this);
            replicas.replicaManager().onPublished(ClusterImage.empty(), quorum.store.image());
            session =
                    sessions.apply(
                            new CopyContext(
                                    metadata.link(),
                                    quorum.source,
                                    replicas.replicaManager(),
                                    new LongAdder()));
            task =
                    new PartitionTask(
                            quorum.linked(),
                            replicas.partition(quorum.topic, 0),
                            quorum.leaderEpoch(),
                            0);
            assign();
        }

        private void assign() throws IOException {
            task.assign(client.metadata(List.of(quorum.topic)).leaderOf(task.name()));
            assignment = session.newAssignment(task);
        }

        void append(String... values) {
            for (var value : values) {
                long offset = position().endOffset();
                long nowMs = System.currentTimeMillis();
                var batch =
                        value.equals(MARKER)
                                ? MemoryRecords.withEndTransactionMarker(
                                        offset,
                                        nowMs,
                                        0,
                                        7,
                                        (short) 0,
                                        new EndTransactionMarker(ControlRecordType.ABORT, 0))
                                : MemoryRecords.withRecords(
                                        offset,
                                        Compression.NONE,
                                        0,
                                        new SimpleRecord(1, value.getBytes(UTF_8)));
                assertThat(task.onShard(log -> log.append(offset, batch.buffer())).join())
                        .isInstanceOf(AppendResult.Appended.class);
            }
            await().until(this::position, synced -> synced.highWatermark() == synced.endOffset());
        }

        LinkedLog.Position position() {
            return task.onShard(LinkedLog::position).join();
        }

        /// Compares the logs, and writes nothing.
        void compare() throws IOException {
            step(metadata.link().link().toBuilder().setPaused(true).build());
        }

        void run(int steps) throws IOException {
            for (int i = 0; i < steps; i++) {
                step(metadata.link().link());
            }
        }

        private void step(Link link) throws IOException {
            if (assignment.released) {
                assign();
            }
            session.runOnce(client, link, List.of(assignment), !link.getPaused());
        }

        void close() {
            client.close();
            replicas.close();
        }
    }

    private Leader<CopySession.Copy> copier() throws IOException {
        return new Leader<>(
                context -> new CopySession(context, HostPort.parse(source.address()), () -> {}));
    }

    /// Starts a leader epoch, whose leader has these records to write back.
    private Leader<ReverseSession.Reverse> elect(String... values) throws IOException {
        if (leaders.isEmpty()) {
            quorum.promote();
            quorum.reverse();
        }
        quorum.store.fence(1);
        quorum.store.apply(new UnfenceNode(1, quorum.store.image().node(1).nodeEpoch()));
        var leader =
                new Leader<>(context ->
                        new ReverseSession(context, HostPort.parse(source.address()), () -> {}));
        leader.append(values);
        return leader;
    }

    private void assertWrittenBack(String... records) {
        assertThat(source.read(quorum.topic)).containsExactly(records);
        assertThat(quorum.linked().getFailure()).isEmpty();
    }

    @Test
    void aLateBatchAndTheNewLeadersFirstAreAppendedOnce() throws IOException {
        var old = elect("a");
        old.run(1);
        old.append("b");
        var next = new ArrayList<Leader<?>>();
        ThrowingCallable failover =
                () -> {
                    next.add(elect("a", "b", "c"));
                    next.getFirst().compare();
                };
        old.metadata.pauseAfterNextCheck(failover);

        old.run(1);
        next.getFirst().run(2);

        assertWrittenBack("0=a", "1=b", "2=c");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void lateMarkersAreRejectedOnceTheNewLeaderHasWritten(boolean hasWritten) throws IOException {
        var old = hasWritten ? elect("a") : elect();
        old.run(1);
        old.append(MARKER);
        var values = hasWritten ? new String[] {"a", MARKER, "b"} : new String[] {MARKER, "b"};
        var next = new ArrayList<Leader<?>>();
        ThrowingCallable failover =
                () -> {
                    next.add(elect(values));
                    next.getFirst().run(2);
                };
        old.metadata.pauseAfterNextCheck(failover);

        old.run(1);
        next.getFirst().append("c");
        next.getFirst().run(2);

        assertThat(source.read(quorum.topic)).endsWith(values.length + "=c");
    }

    @Test
    void aDeposedLeaderBeginsNoWrite() throws IOException {
        var old = elect("a");
        old.run(1);
        old.append(MARKER);
        var next = new ArrayList<Leader<?>>();
        old.metadata.pause(() -> {
            next.add(elect("a", MARKER, "b"));
            next.getFirst().compare();
        });

        old.run(1);
        next.getFirst().run(3);

        assertWrittenBack("0=a", "2=b");
    }

    @Test
    void aDeposedLeaderDoesNotTakeTheNewLeadersRecordsForAnotherClients() throws IOException {
        var old = elect("a");
        old.metadata.pauseAfterNextCheck(() -> elect("a", "b").run(1));

        old.run(1);

        assertWrittenBack("0=a", "1=b");
    }

    private void deleteInSourceBefore(long offset) throws Exception {
        source.admin()
                .deleteRecords(
                        Map.of(
                                new TopicPartition(quorum.topic, 0),
                                RecordsToDelete.beforeOffset(offset)))
                .all()
                .get();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theLogStartFollowsTheSourceOnlyUntilThePromotion(boolean isPromoted) throws Exception {
        source.produce(quorum.topic, "a", "b");
        var leader = copier();
        leader.run(1);
        leader.metadata.pause(() -> {
            if (isPromoted) {
                quorum.promote();
            }
            deleteInSourceBefore(2);
        });

        leader.run(1);

        assertThat(leader.position().startOffset()).isEqualTo(isPromoted ? 0 : 2);
    }

    @Test
    void aPromotedLogDoesNotRestartAtTheSourcesLogStart() throws Exception {
        source.produce(quorum.topic, "a");
        var leader = copier();
        leader.run(1);
        var before = quorum.store.image();
        leader.metadata.pause(() -> {
            quorum.promote();
            source.produce(quorum.topic, "b", "c");
            deleteInSourceBefore(2);
        });

        leader.run(2);
        leader.replicas.replicaManager().onPublished(before, quorum.store.image());

        var promoted =
                new PartitionTask(quorum.linked(), leader.task.partition, quorum.leaderEpoch(), 0);
        assertThat(promoted.onShard(LinkedLog::position).join().startOffset()).isZero();
    }

    @Test
    void aCopiedBatchIsNotAppendedAfterThePromotion() throws Exception {
        var leader = copier();
        leader.run(1);
        var before = quorum.store.image();
        source.produce(quorum.topic, "a");
        leader.metadata.pause(quorum::promote);
        leader.replicas.replicaManager().onPublished(before, quorum.store.image());

        leader.run(1);

        var promoted =
                new PartitionTask(quorum.linked(), leader.task.partition, quorum.leaderEpoch(), 0);
        assertThat(promoted.onShard(LinkedLog::position).join().endOffset()).isZero();
    }
}
