package io.moldau.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.AppendResult;
import io.moldau.metadata.MetadataCommand;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PartitionsTest {
    @TempDir private Path folder;
    private PartitionsFixture fixture;

    @BeforeEach
    void open() {
        fixture = new PartitionsFixture(folder);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    @Test
    void entriesThatChangeNothingAreSeenWithThoseBeforeThem() {
        // given
        fixture.createTopic("t", 1);
        var followed = fixture.partitions().image();

        // when
        var newest = followed.at(followed.appliedIndex() + 5);

        // then
        assertThat(fixture.partitions().visibleIndex(newest)).isEqualTo(newest.appliedIndex());
    }

    @Test
    void aChangeIsNotSeenBeforeThePartitionsFollowIt() {
        // given
        fixture.createTopic("t", 1);
        var followed = fixture.partitions().image();

        // when
        var newest = followed.withController(7).at(followed.appliedIndex() + 5);

        // then
        assertThat(fixture.partitions().visibleIndex(newest)).isEqualTo(followed.appliedIndex());
    }

    /// The node's disk may have lost records, and it would reassign offsets at which other replicas
    /// already have records.
    @Test
    void aNodeThatTheOthersDoNotKnowYetLeadsNothingThatTheyKeepToo() {
        // given
        var replicas = List.of(List.of(PartitionsFixture.NODE, PartitionsFixture.OTHER_NODE));
        fixture.register(PartitionsFixture.OTHER_NODE, 9093);
        fixture.decide(
                new MetadataCommand.CreateTopic(
                        "t", new Uuid(7, 1), 1, (short) 2, replicas, Map.of(), 7));
        var partition = fixture.partition("t", 0);
        var answer = new CompletableFuture<AppendResult>();

        // when
        var batch = PartitionsFixture.batch("a");
        partition.shard().execute(() -> partition.append(batch, false, 1_000, answer::complete));

        // then
        assertThat(Answers.errorOf(answer)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    }
}
