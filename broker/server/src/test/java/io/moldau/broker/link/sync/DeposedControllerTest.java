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
import io.moldau.metadata.Role;
import io.moldau.metadata.TopicCommits;
import io.moldau.proto.link.BeginWrite;
import io.moldau.proto.link.Cutover;
import io.moldau.proto.link.CutoverResult;
import io.moldau.proto.link.EndCutover;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.Progress;
import io.moldau.proto.link.ReportProgress;
import io.moldau.proto.link.Subject;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.config.ConfigResource;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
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
        deposed = new PausingStore(quorum.store.withNode(2), 2);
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
                                                                        .setCopiedOffset(9)
                                                                        .setEndOffset(9)
                                                                        .setCutoverId(
                                                                                current()
                                                                                        .link()
                                                                                        .getCutoverId())))));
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
        var role = quorum.store.controllerRole();
        if (!isCurrent) {
            quorum.store.electController();
        }

        runOnce(deposed.link(), Optional.of(role));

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
            reportProgress();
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
        reverseWithACommit();
        var topics = List.of(quorum.linked());
        deposed.pause(() -> {
            if (hasReturned) {
                begin(Cutover.newBuilder().setToSource(true));
                reportProgress();
                end("");
            }
            source.commit("app", quorum.topic, new OffsetAndMetadata(3));
        });

        new OffsetSync(deposed.link().as(quorum.controllerRole()), cluster, topics, false)
                .copyToSource();

        assertThat(source.committed("app", quorum.topic).offset()).isEqualTo(hasReturned ? 3 : 9);
    }

    private void reverseWithACommit() {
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
    }

    /// Returns true if the topic has returned to the source.
    private boolean tryToReturn() throws LinkException {
        reportProgress();
        var link = current();
        new CutoverRun(link, new TopicSync(link), link.link().getCutoverId())
                .step(cluster, link.link());
        return quorum.linked().getState() == LinkedTopic.State.RETURNED;
    }

    private void beginReturn() {
        begin(
                Cutover.newBuilder()
                        .setToSource(true)
                        .setDeadlineMs(Long.MAX_VALUE)
                        .addAllAccepted(
                                EnumSet.complementOf(
                                        EnumSet.of(Subject.UNRECOGNIZED, Subject.OFFSETS))));
    }

    private void pauseAfterCheck(int number, ThrowingCallable others) {
        deposed.pauseAfterNextCheck(
                number == 1 ? others : () -> pauseAfterCheck(number - 1, others));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aLateCommitDoesNotResetAGroupThatHasReturned(int check) throws Exception {
        reverseWithACommit();
        var link = deposed.link().as(quorum.controllerRole());
        var sync = new OffsetSync(link, cluster, List.of(quorum.linked()), false);
        var hasReturned = new AtomicBoolean();
        ThrowingCallable returnAndConsume =
                () -> {
                    hasReturned.set(tryToReturn());
                    if (hasReturned.get()) {
                        source.commit("app", quorum.topic, new OffsetAndMetadata(20));
                    }
                };
        pauseAfterCheck(
                check,
                () -> {
                    quorum.store.electController();
                    beginReturn();
                    returnAndConsume.call();
                });

        var _ = catchThrowable(sync::copyToSource);
        runOnce(deposed.link(), Optional.empty());
        if (!hasReturned.get()) {
            assertThat(catchThrowable(returnAndConsume)).isNull();
        }

        assertThat(hasReturned).isTrue();
        assertThat(source.committed("app", quorum.topic).offset()).isEqualTo(20);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReturnWaitsUntilAStoppedWriterRestartsOrIsRemoved(boolean restarts) throws Exception {
        reverseWithACommit();
        deposed.pauseAfterNextCheck(deposed::stop);
        var link = deposed.link().as(quorum.controllerRole());
        assertThat(catchThrowable(() -> SourceWrites.run(link, List.of(), () -> {}))).isNotNull();
        quorum.store.electController();
        beginReturn();
        assertThat(tryToReturn()).isFalse();

        if (restarts) {
            runOnce(new PausingStore(quorum.store, 2).link(), Optional.empty());
        } else {
            quorum.store.fence(2);
            quorum.store.apply(new MetadataCommand.UnregisterNode(2));
        }
        runOnce(new PausingStore(quorum.store).link(), Optional.of(quorum.store.controllerRole()));

        assertThat(quorum.linked().getState()).isEqualTo(LinkedTopic.State.RETURNED);
    }

    @Test
    void aReturnDoesNotPauseTheWritesForAWriterThatHasFailed() {
        reverseWithACommit();
        quorum.change(LinkChange.newBuilder().setBeginWrite(BeginWrite.newBuilder().setNodeId(2)));
        quorum.store.fence(2);
        var cutover = Cutover.newBuilder().setToSource(true);

        assertThat(
                        catchThrowable(() ->
                                current()
                                        .validate(
                                                LinkChange.newBuilder().setBeginCutover(cutover))))
                .hasMessageContainingAll("Node 2", "--accept offsets");
        begin(cutover.addAccepted(Subject.OFFSETS));
    }

    /// Runs one round of a node's controller thread.
    private void runOnce(LinkContext node, Optional<Role.Controller> role) {
        var controller = new AtomicReference<LinkController>();
        var roles = new ArrayDeque<>(List.of(role));
        controller.set(
                new LinkController(
                        node,
                        null, // Only a pair probes logs.
                        () -> {
                            if (roles.isEmpty()) {
                                controller.get().stop();
                                return Optional.empty();
                            }
                            return roles.poll();
                        }));
        controller.get().run();
    }

    @Test
    void aLateFenceIsRemovedAlthoughItsSenderHasStopped() throws Exception {
        begin(Cutover.newBuilder().setFenceSource(true));
        var link = deposed.link().as(quorum.controllerRole());
        stopAfterTheLateRequest();
        assertThat(catchThrowable(() -> fence(link))).isNotNull();
        assertThat(sourceDeniesWrites()).isTrue();

        runOnce(new PausingStore(quorum.store).link(), Optional.of(quorum.store.controllerRole()));

        assertThat(sourceDeniesWrites()).isFalse();
    }

    /// The cutover is rolled back before the deposed controller sends its request.
    private void stopAfterTheLateRequest() {
        deposed.pauseAfterNextCheck(() -> {
            if (quorum.linked().getFenced()) {
                end("it timed out");
                SourceFence.removeObsolete(current(), cluster);
                deposed.stop();
            } else {
                stopAfterTheLateRequest();
            }
        });
    }
}
