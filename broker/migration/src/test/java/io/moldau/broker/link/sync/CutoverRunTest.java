package io.moldau.broker.link.sync;

import static io.moldau.broker.link.common.LinkFixture.progress;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.common.LinkFixture;
import io.moldau.broker.link.report.Comparisons;
import io.moldau.proto.link.Cutover;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.link.LinkedTopic.State;
import io.moldau.proto.link.SetFenced;
import io.moldau.proto.link.Subject;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The source fails every request, so no comparison with it succeeds.
class CutoverRunTest {
    private static final long TIMEOUT_MS = 30_000;

    @AutoClose private final LinkFixture cluster = new LinkFixture();
    private CutoverRun run;

    @BeforeEach
    void copyTopic() {
        cluster.copy("orders");
    }

    private void begin(Cutover.Builder cutover) {
        cutover.setDeadlineMs(cluster.clock.wallMs() + TIMEOUT_MS);
        cluster.change(LinkChange.newBuilder().setBeginCutover(cutover));
        run =
                new CutoverRun(
                        cluster.controller(),
                        new TopicSync(cluster.controller()),
                        link().getCutoverId());
    }

    private void beginReturn(List<Subject> accepted) {
        cluster.promoteAll();
        cluster.reverse("orders");
        begin(Cutover.newBuilder().setToSource(true).addAllAccepted(accepted));
    }

    private void stepAfter(long elapsedMs) throws LinkException {
        cluster.clock.advance(elapsedMs);
        run.step(cluster.source(), link());
    }

    private Link link() {
        return cluster.link.link();
    }

    private State state() {
        return cluster.topic("orders").getState();
    }

    @Test
    void waitsForAnUnreachableSourceUntilTheDeadline() throws LinkException {
        begin(Cutover.newBuilder());
        stepAfter(TIMEOUT_MS - 1);
        assertThat(link().hasCutover()).isTrue();

        stepAfter(1);

        assertThat(link().getResult().getError())
                .startsWith("it timed out waiting for a problem to be resolved: cannot list");
        assertThat(state()).isEqualTo(State.COPYING);
    }

    @Test
    void rollsBackAtOnceIfATopicFails() throws LinkException {
        begin(Cutover.newBuilder());
        cluster.controller().fail(cluster.topic("orders"), "the logs have diverged");

        stepAfter(0);

        assertThat(link().getResult().getError())
                .isEqualTo("orders has failed (the logs have diverged)");
    }

    @Test
    void ignoresAFailedTopicOutsideTheCutover() throws LinkException {
        cluster.copy("payments");
        begin(Cutover.newBuilder().addTopics("orders"));
        cluster.controller().fail(cluster.topic("payments"), "the logs have diverged");

        stepAfter(0);

        assertThat(link().hasCutover()).isTrue();
    }

    @Test
    void rollsBackAtOnceIfTheSourceCannotBeFenced() throws LinkException {
        begin(Cutover.newBuilder().setFenceSource(true));

        stepAfter(0);

        assertThat(link().getResult().getError()).startsWith("cannot fence the source");
    }

    @Test
    void remembersAFenceThatTheRollbackCouldNotRemove() throws LinkException {
        begin(Cutover.newBuilder());
        cluster.change(
                LinkChange.newBuilder()
                        .setSetFenced(SetFenced.newBuilder().addTopics("orders").setFenced(true)));

        stepAfter(TIMEOUT_MS);

        assertThat(link().getResult().getNoticesList())
                .singleElement()
                .asString()
                .startsWith("The source may still deny writes");
        assertThat(SourceFence.obsolete(cluster.link)).containsExactly("orders");
    }

    @Test
    void aDeposedControllerDoesNotRollBackACutoverThatHasEnded() throws LinkException {
        begin(Cutover.newBuilder());
        var stale = link();
        cluster.promoteAll();
        var commands = cluster.store.applied();
        cluster.clock.advance(TIMEOUT_MS);

        run.step(cluster.source(), stale);

        assertThat(cluster.store.applied()).isEqualTo(commands);
    }

    @ParameterizedTest
    @CsvSource({"10, 0, ''", "9, 1, ''", "10, 1, the source rejects the records"})
    void aReturnWaitsUntilTheLeaderConfirmsTheEndDuringThisCutover(
            long copied, int cutoverId, String problem) throws LinkException {
        beginReturn(Comparisons.SUBJECTS);
        cluster.report("orders", progress(copied, 10).setCutoverId(cutoverId).setProblem(problem));

        stepAfter(0);

        assertThat(run.waitingFor()).endsWith("the remaining records to be written back");
        assertThat(state()).isEqualTo(State.REVERSING);
    }

    @Test
    void aReturnCompletesIfEveryFindingIsAccepted() throws LinkException {
        beginReturn(Comparisons.SUBJECTS);
        cluster.report("orders", progress(10, 10).setCutoverId(link().getCutoverId()));

        stepAfter(0);

        assertThat(state()).isEqualTo(State.RETURNED);
    }

    @Test
    void aFindingRollsBackOnceItHasLastedASecond() throws LinkException {
        beginReturn(List.of());
        cluster.report("orders", progress(10, 10).setCutoverId(link().getCutoverId()));
        stepAfter(0);
        stepAfter(999);
        stepAfter(0);
        assertThat(run.waitingFor()).isEqualTo("the clusters to be equal");
        assertThat(link().hasCutover()).isTrue();

        stepAfter(250);
        stepAfter(0);

        assertThat(link().hasCutover()).isFalse();
        assertThat(Comparisons.obstacles(link().getResult().getComparison())).isNotEmpty();
        assertThat(state()).isEqualTo(State.REVERSING);
    }
}
