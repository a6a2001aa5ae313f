package io.moldau.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.partition.append.AppendOptions;
import io.moldau.log.AppendResult;
import io.moldau.metadata.MetadataCommand;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicaManagerTest {
    @TempDir private Path directory;
    private ReplicaManagerFixture fixture;

    @BeforeEach
    void open() {
        fixture = new ReplicaManagerFixture(directory);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    @Test
    void noOpEntriesAreVisibleWithTheEntriesBeforeThem() {
        // given
        fixture.createTopic("t", 1);
        var published = fixture.replicaManager().image();

        // when
        var newest = published.at(published.appliedIndex() + 5);

        // then
        assertThat(fixture.replicaManager().visibleIndex(newest)).isEqualTo(newest.appliedIndex());
    }

    @Test
    void aRecreatedPartitionNeverGetsTheLogThatIsBeingDeleted() {
        // given
        var oldId = fixture.createTopic("t", 1);
        var old = fixture.partition("t", 0);
        var recreated = new CompletableFuture<Partition>();
        var oldLog = CompletableFuture.supplyAsync(old::log, old.shard()).join();
        var early = CompletableFuture.supplyAsync(() -> recreated.join().log(), old.shard());

        // when
        fixture.apply(new MetadataCommand.DeleteTopic(oldId));
        var newId = fixture.createTopic("t", 1);
        recreated.complete(fixture.partition("t", 0));

        // then
        assertThatThrownBy(early::join).hasCauseInstanceOf(KafkaStorageException.class);
        var successor = recreated.join();
        var newLog = CompletableFuture.supplyAsync(successor::log, successor::execute);
        assertThat(newLog.join()).isNotSameAs(oldLog);
        assertThat(newLog.join().topicId()).isEqualTo(newId);
    }

    @Test
    void aChangeIsNotVisibleBeforeThePartitionsApplyIt() {
        // given
        fixture.createTopic("t", 1);
        var published = fixture.replicaManager().image();

        // when
        var newest = published.withController(7).at(published.appliedIndex() + 5);

        // then
        assertThat(fixture.replicaManager().visibleIndex(newest))
                .isEqualTo(published.appliedIndex());
    }

    /// The node's disk may have lost records, and it would reassign offsets at which other replicas
    /// already have records.
    @Test
    void anUnregisteredNodeDoesNotLeadReplicatedPartitions() {
        // given
        var replicas =
                List.of(List.of(ReplicaManagerFixture.NODE, ReplicaManagerFixture.OTHER_NODE));
        fixture.register(ReplicaManagerFixture.OTHER_NODE, 9093);
        fixture.apply(
                new MetadataCommand.CreateTopic(
                        "t", new Uuid(7, 1), 1, (short) 2, replicas, Map.of(), 7));
        var partition = fixture.partition("t", 0);
        var response = new CompletableFuture<AppendResult>();

        // when
        var batch = ReplicaManagerFixture.batch("a");
        partition
                .shard()
                .execute(() ->
                        partition.append(
                                batch, new AppendOptions(false, 1_000, false), response::complete));

        // then
        assertThat(AppendResponses.errorOf(response)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    }
}
