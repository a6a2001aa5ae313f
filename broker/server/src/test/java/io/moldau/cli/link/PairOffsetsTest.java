package io.moldau.cli.link;

import static io.moldau.cli.link.LinkNode.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.PartitionCommit;
import io.moldau.metadata.TopicCommits;
import io.moldau.metadata.link.Cuts;
import io.moldau.proto.link.Pair;
import io.moldau.testing.Tier;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PairOffsetsTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private static LinkNode primary;
    private static LinkNode standby;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        primary = new LinkNode(directory.resolve("primary"));
        standby = new LinkNode(directory.resolve("standby"));
        primary.createTopic("orders", Map.of());
        primary.produce("orders", "a", "b", "c");
        standby.standByFor(primary);
    }

    @AfterAll
    static void stop() {
        standby.close();
        primary.close();
    }

    @Test
    void standbyFollowsResetsAndDeletions() throws Exception {
        for (var group : List.of("reset", "emptied", "deleted")) {
            primary.commit(group, "orders", new OffsetAndMetadata(3));
        }
        standby.run("link status dr --wait");
        assertThat(standby.committed("deleted", "orders").offset()).isEqualTo(3);

        primary.commit("reset", "orders", new OffsetAndMetadata(1, "note"));
        primary.admin().deleteConsumerGroupOffsets("emptied", Set.of(ORDERS)).all().get();
        primary.admin().deleteConsumerGroups(List.of("deleted")).all().get();
        standby.run("link status dr --wait");

        assertThat(standby.committed("reset", "orders"))
                .isEqualTo(new OffsetAndMetadata(1, "note"));
        assertThat(standby.committed("emptied", "orders")).isNull();
        assertThat(standby.committed("deleted", "orders")).isNull();
    }

    @Test
    @Tag(Tier.FULL)
    void manyOffsetsArriveInOneStepAndAnIdlePairStoresNoFurtherCut() throws Exception {
        int partitions = 100;
        primary.admin()
                .createTopics(List.of(new NewTopic("wide", partitions, (short) 1)))
                .all()
                .get();
        standby.awaitRecords("wide");
        standby.run("link pause dr");
        var topicId = primary.image().topic("wide").id();
        var rows = IntStream.range(0, partitions).mapToObj(i -> new PartitionCommit(i, 0, -1, ""));
        var commits = List.of(new TopicCommits(topicId, "wide", rows.toList()));
        for (int i = 0; i < 1_000; i++) {
            var commit =
                    new CommitOffsets(
                            "wide-" + i,
                            System.currentTimeMillis(),
                            -1,
                            commits,
                            MetadataCommand.ANY_COORDINATOR);
            primary.quorum().submit(commit).join();
        }
        var counts = new ConcurrentSkipListSet<Long>();
        long before = standby.quorum().offsets().count();
        standby.quorum().onPublished((_, _) -> counts.add(standby.quorum().offsets().count()));

        standby.run("link resume dr");
        standby.run("link status dr --wait");

        assertThat(counts).containsExactly(before, before + 100_000);
        standby.run("link status dr --wait");
        long cutId = standby.image().links().pairLink().getCut().getId();
        var primaryPair = pairWithoutContact(primary);
        eventually()
                .during(Duration.ofSeconds(6))
                .until(() -> standby.image().links().pairLink().getCut().getId() == cutId);
        assertThat(pairWithoutContact(primary)).isEqualTo(primaryPair);
        var groups = IntStream.range(0, 1_000).mapToObj(i -> "wide-" + i).toList();
        primary.admin().deleteConsumerGroups(groups).all().get();
        eventually().until(() -> standby.quorum().offsets().count() == before);
    }

    @Test
    void standbyFollowsTheLogStartOnlyAsFarAsItsCut() throws Exception {
        var purged = new TopicPartition("purged", 0);
        primary.createTopic("purged", Map.of());
        primary.produce("purged", "a", "b");
        standby.awaitRecords("purged", "0=a", "1=b");
        assertThat(Cuts.startLimit(standby.image().links(), "purged", 0)).isZero();

        primary.admin().deleteRecords(Map.of(purged, RecordsToDelete.beforeOffset(1))).all().get();

        eventually().until(() -> standby.read("purged").equals(List.of("1=b")));
        assertThat(Cuts.startLimit(standby.image().links(), "purged", 0)).isEqualTo(1);
    }

    /// Each cluster stores its last contact every few seconds, also while it is idle.
    private static Pair pairWithoutContact(LinkNode node) {
        return node.image().links().pairLink().getPair().toBuilder().clearContact().build();
    }
}
