package io.moldau.broker.link.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.moldau.broker.link.LinkedQuorum;
import io.moldau.broker.link.PausingStore;
import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.source.SourceAccess;
import io.moldau.broker.link.source.SourceCluster;
import io.moldau.cli.link.LinkNode;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.PartitionCommit;
import io.moldau.metadata.TopicCommits;
import io.moldau.proto.link.Cutover;
import io.moldau.proto.link.CutoverResult;
import io.moldau.proto.link.EndCutover;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.Progress;
import io.moldau.proto.link.ReportProgress;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A controller resumes after another one has continued its work, and writes to a real source.
class DeposedControllerTest {
    @TempDir static Path directory;
    private static LinkNode source;

    private LinkedQuorum quorum;
    private PausingStore deposed;
    @AutoClose private SourceCluster cluster;

    @BeforeAll
    static void startSource() {
        source =
                new LinkNode(
                        directory,
                        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "super.users=User:ANONYMOUS");
    }

    @AfterAll
    static void stopSource() {
        source.close();
    }

    @BeforeEach
    void link() throws Exception {
        quorum = new LinkedQuorum(source);
        deposed = new PausingStore(quorum.store);
        cluster = new SourceCluster(quorum.source);
    }

    private LinkContext current() {
        return new PausingStore(quorum.store).link().as(quorum.controllerRole());
    }

    private void reportProgress() {
        quorum.change(
                LinkChange.newBuilder()
                        .setReportProgress(
                                ReportProgress.newBuilder()
                                        .addEntries(
                                                ReportProgress.Entry.newBuilder()
                                                        .setTopicId(quorum.topicId.toString())
                                                        .setLeaderEpoch(quorum.leaderEpoch())
                                                        .setProgress(
                                                                Progress.newBuilder()
                                                                        .setKnown(true)
                                                                        .setCopiedOffset(9)))));
    }

    private void begin(Cutover.Builder cutover) {
        quorum.change(LinkChange.newBuilder().setBeginCutover(cutover));
    }

    private void fence(LinkContext controller) throws LinkException {
        SourceFence.create(controller, cluster, List.of(quorum.linked()));
    }

    /// @param error empty to complete the cutover
    private void end(String error) {
        quorum.change(
                LinkChange.newBuilder()
                        .setEndCutover(
                                EndCutover.newBuilder()
                                        .setResult(
                                                CutoverResult.newBuilder()
                                                        .setCutoverId(
                                                                current().link().getCutoverId())
                                                        .setError(error))
                                        .putPartitionCounts(quorum.topic, 1)));
    }

    private boolean sourceDeniesWrites() throws Exception {
        return !source.admin()
                .describeAcls(SourceAccess.fenceOf(quorum.topic).toFilter())
                .values()
                .get()
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void settingsAndOffsetsAreCopiedOnlyByTheCurrentController(boolean isCurrent) throws Exception {
        reportProgress();
        source.commit("reader", quorum.topic, new OffsetAndMetadata(3));
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, quorum.topic);
        var retention =
                new AlterConfigOp(new ConfigEntry("retention.ms", "5"), AlterConfigOp.OpType.SET);
        source.admin().incrementalAlterConfigs(Map.of(resource, List.of(retention))).all().get();
        var roles = new ArrayDeque<>(List.of(quorum.store.controllerRole()));
        if (!isCurrent) {
            quorum.store.electController();
        }
        var controller = new AtomicReference<LinkController>();
        controller.set(
                new LinkController(
                        deposed.link(),
                        () -> {
                            if (roles.isEmpty()) {
                                controller.get().stop();
                            }
                            return Optional.ofNullable(roles.poll());
                        }));

        controller.get().run();

        assertThat(quorum.store.image().configs(resource).containsKey("retention.ms"))
                .isEqualTo(isCurrent);
        assertThat(quorum.store.offsets().get("reader", quorum.topic, 0) != null)
                .isEqualTo(isCurrent);
    }

    @Test
    void aFenceThatArrivesAfterTheRollbackIsRemoved() throws Exception {
        begin(Cutover.newBuilder().setFenceSource(true));
        deposed.pauseAfterNextCheck(() -> {
            end("it timed out");
            SourceFence.removeObsolete(current(), cluster);
        });

        fence(deposed.link().as(quorum.controllerRole()));

        assertThat(sourceDeniesWrites()).isFalse();
    }

    /// The source creates one ACL, and rejects that of the topic without a name.
    @Test
    void aLateFenceIsRemovedAlthoughItsRequestHasFailed() throws Exception {
        begin(Cutover.newBuilder().setFenceSource(true));
        deposed.pauseAfterNextCheck(() -> {
            end("it timed out");
            SourceFence.removeObsolete(current(), cluster);
        });
        var topics = List.of(quorum.linked(), LinkedTopic.getDefaultInstance());

        var failure =
                catchThrowable(() ->
                        SourceFence.create(
                                deposed.link().as(quorum.controllerRole()), cluster, topics));

        assertThat(failure).hasMessageContaining("fence the source");
        assertThat(sourceDeniesWrites()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLateRemovalLeavesTheFenceOfALaterPromotion(boolean isRollback) throws Exception {
        begin(Cutover.newBuilder().setFenceSource(true));
        fence(current());
        var first = current().link();
        if (!isRollback) {
            end("it timed out");
        }
        deposed.pauseAfterNextCheck(() -> {
            if (isRollback) {
                end("it timed out");
            }
            begin(Cutover.newBuilder().setFenceSource(true));
            fence(current());
            end("");
        });

        var link = deposed.link().as(quorum.controllerRole());
        var _ =
                catchThrowable(
                        isRollback
                                ? () ->
                                        new CutoverRun(
                                                        link,
                                                        new TopicSync(link),
                                                        first.getCutoverId())
                                                .step(cluster, first)
                                : () -> SourceFence.removeObsolete(link, cluster));

        assertThat(quorum.linked().getState()).isEqualTo(LinkedTopic.State.PROMOTED);
        assertThat(sourceDeniesWrites()).isTrue();
        assertThat(quorum.linked().getFenced()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void offsetsAreWrittenBackOnlyUntilTheReturn(boolean hasReturned) throws Exception {
        quorum.promote();
        quorum.reverse();
        reportProgress();
        quorum.store.apply(
                new CommitOffsets(
                        "app",
                        1,
                        -1,
                        List.of(
                                new TopicCommits(
                                        quorum.topicId,
                                        quorum.topic,
                                        List.of(new PartitionCommit(0, 9, -1, "")))),
                        MetadataCommand.ANY_COORDINATOR));
        var topics = List.of(quorum.linked());
        deposed.pause(() -> {
            if (hasReturned) {
                begin(Cutover.newBuilder().setToSource(true));
                end("");
            }
            source.commit("app", quorum.topic, new OffsetAndMetadata(3));
        });

        new OffsetSync(deposed.link(), cluster, topics, false).copyToSource();

        assertThat(source.committed("app", quorum.topic).offset()).isEqualTo(hasReturned ? 3 : 9);
    }
}
