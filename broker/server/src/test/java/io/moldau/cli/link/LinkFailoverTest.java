package io.moldau.cli.link;

import static io.moldau.cli.link.LinkNode.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.common.ExitStatus;
import io.moldau.testing.Tier;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What the commands report before and after a forced promotion.
@Tag(Tier.FULL)
@Timeout(120)
class LinkFailoverTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @TempDir Path directory;
    private LinkNode source;
    private LinkNode target;

    @BeforeEach
    void linkNodes() throws Exception {
        source = new LinkNode(directory.resolve("source"));
        target = new LinkNode(directory.resolve("target"));
        source.createTopic("orders", Map.of());
        source.produce("orders", "a");
        target.linkFrom(source);
    }

    @AfterEach
    void stopNodes() {
        target.close();
        source.close();
    }

    private static long endOffset(LinkNode node) throws Exception {
        return node.admin()
                .listOffsets(Map.of(ORDERS, OffsetSpec.latest()))
                .partitionResult(ORDERS)
                .get()
                .offset();
    }

    private void deleteHereBefore(long offset) throws Exception {
        target.admin()
                .deleteRecords(Map.of(ORDERS, RecordsToDelete.beforeOffset(offset)))
                .all()
                .get();
    }

    @Test
    void statusWaitsForTheRecordsAndCommittedOffsetsThatTheSourceHas() throws Exception {
        source.produce("orders", "b");
        source.commit("billing", "orders", new OffsetAndMetadata(2));

        target.run("link status old --wait");

        assertThat(target.committed("billing", "orders")).isEqualTo(new OffsetAndMetadata(2));
        assertThat(endOffset(target)).isEqualTo(2);
    }

    @Test
    void statusWaitsForTheStartOffsetsOfShareGroups() throws Exception {
        source.admin().alterShareGroupOffsets("workers", Map.of(ORDERS, 1L)).all().get();

        target.run("link status old --wait");

        assertThat(
                        target.admin()
                                .listShareGroupOffsets(
                                        Map.of("workers", new ListShareGroupOffsetsSpec()))
                                .partitionsToOffsetInfo("workers")
                                .get())
                .hasEntrySatisfying(ORDERS, info -> assertThat(info.startOffset()).isEqualTo(1));
    }

    @Test
    void statusDoesNotWaitForAnOffsetThatTheLinkLeavesAlone() throws Exception {
        target.commit("billing", "orders", new OffsetAndMetadata(1));
        source.commit("billing", "orders", new OffsetAndMetadata(0));

        target.run("link status old --wait");

        assertThat(target.committed("billing", "orders").offset()).isEqualTo(1);
    }

    @Test
    void reverseFailsIfOnlyTheSourceHasARecord() throws Exception {
        target.run("link promote old --force");
        source.produce("orders", "late");

        var result = target.attempt("link reverse old");

        assertThat(result.status()).as(result.text()).isEqualTo(ExitStatus.FAILURE);
        assertThat(result.text())
                .contains("differ from offset 1", "only the source has a record")
                .doesNotContain("Writing");
    }

    @Test
    void theStatusOfAForcedPromotionClaimsNoCompleteCopy() {
        target.run("link promote old --force");

        assertThat(target.attempt("link status old").text())
                .contains("link verify")
                .doesNotContain("no lag", "100", "LOST");
    }

    @Test
    void reverseIsUnconfirmedWhileTheSourceIsDown() {
        target.run("link promote old --force");
        source.close();

        var result = target.attempt("link reverse old");

        assertThat(result.status()).as(result.text()).isEqualTo(ExitStatus.UNCHECKED);
        assertThat(result.text()).contains("has not begun", "orders-0").doesNotContain("Writing");
    }

    /// Leaves a link whose write-back has failed at a record that this cluster no longer has.
    private void failToReverse() throws Exception {
        target.run("link promote old --force");
        source.produce("orders", "late");
        target.produce("orders", "b");
        target.attempt("link reverse old");
        target.awaitStatus("failed");
    }

    @Test
    void resumeNamesTheFailedTopicsThatItOnlyRetries() throws Exception {
        failToReverse();

        var output = target.run("link resume old");

        assertThat(output).contains("may fail again: orders");
    }

    @Test
    void verifyStillFindsALateWriteAfterTheWriteBackHasFailed() throws Exception {
        failToReverse();
        deleteHereBefore(2);

        var output = target.failure("link verify old");

        assertThat(output).contains("differs at offset 1", "written after the link stopped");
    }

    @Test
    void verifyKnowsTheEndOfAForcedCopyWhoseLastRecordsWereDeleted() throws Exception {
        // given: records that were copied after the last report
        try (var producer = source.producer(Map.of("linger.ms", "0"))) {
            eventually()
                    .until(() -> {
                        LinkNode.send(producer, "orders", "copied");
                        return endOffset(target) > target.reportedOffset("orders");
                    });
        }
        long end = endOffset(source);
        eventually().until(() -> endOffset(target) == end);
        target.run("link promote old --force");
        target.produce("orders", "new");
        eventually().until(() -> target.reportedOffset("orders") == end);
        deleteHereBefore(end + 1);

        // when
        var output = target.run("link verify old");

        // then
        assertThat(output).contains("same records");
    }
}
