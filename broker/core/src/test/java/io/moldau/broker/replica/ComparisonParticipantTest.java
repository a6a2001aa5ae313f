package io.moldau.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.shard.Shards;
import io.moldau.broker.storage.AssignedReplicas;
import io.moldau.broker.storage.DataDirs;
import io.moldau.broker.storage.LogManager;
import io.moldau.env.Clock;
import io.moldau.env.sim.SimDisk;
import io.moldau.log.AppendMode;
import io.moldau.log.LogConfig;
import io.moldau.log.PartitionLog;
import io.moldau.log.batch.TestBatches;
import io.moldau.log.directory.LogDirectory;
import io.moldau.log.segment.LogCorruption;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.election.LogComparison;
import io.moldau.metadata.election.LogRange;
import io.moldau.metadata.election.LogReport;
import io.moldau.metadata.election.PossibleLoss;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// With `flush.messages=1`, the winner of a comparison is trusted to lose nothing in a power
/// failure.
class ComparisonParticipantTest implements ReplicaLogHandle.Listener {
    private static final int SELF = 1;

    private final Queue<Runnable> diskTasks = new ArrayDeque<>();
    private final List<LogRange> reported = new ArrayList<>();
    private final Shards shards = Shards.driven(1, "comparison", Clock.system());
    private ReplicaLogHandle logHandle;
    private ComparisonParticipant participant;

    @BeforeEach
    void appendWithoutSync() {
        var directory = LogDirectory.open(Path.of("/logs"), new SimDisk(1), Clock.system(), 8);
        var logs =
                new LogManager(
                        List.of(DataDirs.of(directory)),
                        AssignedReplicas.inMemory(),
                        _ -> diskTasks::add);
        var peers = recordingPeers();
        var context =
                new ReplicaContext(
                        SELF,
                        new TopicPartition("orders", 0),
                        new Uuid(7, 7),
                        shards.all().getFirst(),
                        Clock.system(),
                        () -> peers);
        var config = LogConfig.defaults().with("flush.messages", "1");
        logHandle = new ReplicaLogHandle(context, logs, () -> config, this);
        participant = new ComparisonParticipant(context, logHandle);
        logHandle
                .log()
                .append(TestBatches.batchOf(3), AppendMode.CLIENT, 0, Clock.system().wallMs());
        logHandle.onAppended(0);
    }

    private ReplicationPeers recordingPeers() {
        return (ReplicationPeers)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {ReplicationPeers.class},
                        (_, method, arguments) ->
                                switch (method.getName()) {
                                    case "isNodeRegistered" -> true;
                                    case "reportLog" -> reported.add((LogRange) arguments[1]);
                                    default -> throw new AssertionError(method);
                                });
    }

    private static PartitionImage comparing(LogRange... logs) {
        var reports = List.of(logs).stream().map(log -> new LogReport(SELF, log, null, 0)).toList();
        var comparison = new LogComparison(List.of(SELF, 2), List.of(), reports, false, null);
        List<Integer> none = List.of();
        return new PartitionImage(
                PartitionImage.NO_LEADER,
                1,
                1,
                List.of(SELF, 2),
                none,
                none,
                none,
                none,
                none,
                comparison,
                null,
                Map.of());
    }

    private static PartitionView viewOf(PartitionImage image, int copiedEpochEnd) {
        return new PartitionView(image, _ -> 1, 1, false, null, copiedEpochEnd, null);
    }

    private void update(PartitionImage image) {
        participant.update(viewOf(image, 0));
    }

    private void sync() {
        while (!diskTasks.isEmpty()) {
            diskTasks.remove().run();
            var _ = shards.runDue(Clock.system().monotonicNanos());
        }
    }

    @Test
    void aLogIsReportedOnlyAfterItsSync() {
        update(comparing());
        assertThat(reported).isEmpty();

        sync();
        update(comparing());

        assertThat(reported).extracting(LogRange::endOffset).containsExactly(3L);
    }

    /// A disk failure has shortened the log since the first report.
    @Test
    void aReportIsRepeatedUntilItMatchesTheLog() {
        var outdated = comparing(new LogRange(0, 0, 5, 5, List.of(new LogRange.Epoch(0, 0))));

        assertThat(participant.needsTicks(viewOf(outdated, 0))).isTrue();
        sync();
        update(outdated);

        assertThat(participant.needsTicks(viewOf(comparing(reported.getFirst()), 0))).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"0, true", "1, false"})
    void recordsThatAnElectionHasGivenUpShowAnotherLogUnlessALinkHasCopiedThem(
            int copiedEpochEnd, boolean isMissing) {
        var image = comparing().withPossibleLoss(new PossibleLoss(1, 1, 1, 0, 0, false));
        sync();

        participant.update(viewOf(image, copiedEpochEnd));

        assertThat(reported).extracting(LogRange::isMissing).containsExactly(isMissing);
    }

    @Override
    public void onAsyncOpenFinished() {}

    @Override
    public void onOpened(PartitionLog log) {}

    @Override
    public void onFlushed() {}

    @Override
    public void onLogStartStored() {}

    @Override
    public void onFailed(RuntimeException cause, boolean mayHaveLostRecords) {
        throw cause;
    }

    @Override
    public void onCorrupted(LogCorruption corruption, boolean truncated) {
        throw new AssertionError(corruption.toString());
    }
}
