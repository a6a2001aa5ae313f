package io.moldau.quorum.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.Images;
import io.moldau.metadata.Impairment;
import io.moldau.metadata.MetadataCommand.AlterReassignments;
import io.moldau.metadata.MetadataCommand.BeginControlledShutdown;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.FenceNode;
import io.moldau.metadata.MetadataCommand.UnfenceNode;
import io.moldau.metadata.PartitionImage;
import io.moldau.quorum.controller.ControllerEffect.CloseSession;
import io.moldau.quorum.controller.ControllerEffect.Probe;
import io.moldau.quorum.controller.ControllerEffect.Reason;
import io.moldau.quorum.controller.ControllerEffect.ShutdownProgress;
import io.moldau.quorum.controller.ControllerEffect.Submit;
import io.moldau.quorum.controller.ControllerEvent.CommandCompleted;
import io.moldau.quorum.controller.ControllerEvent.Heartbeat;
import io.moldau.quorum.controller.ControllerEvent.ProbeCompleted;
import io.moldau.quorum.controller.ControllerEvent.Reachability;
import io.moldau.quorum.controller.ControllerEvent.SessionBroken;
import io.moldau.quorum.controller.ControllerEvent.SessionOpened;
import io.moldau.quorum.controller.ControllerEvent.Tick;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class ControllerCoreTest extends ControllerFixture {
    private static ClusterImage withTopic(ClusterImage image) {
        return Images.after(
                new CreateTopic(
                        "t", Images.id(1), -1, (short) -1, List.of(List.of(2, 3, 1)), Map.of(), 0),
                image);
    }

    private PartitionImage partition() {
        return Objects.requireNonNull(image.partition("t", 0));
    }

    /// Starts three nodes with sessions; node 2 is the leader of `t`.
    private long[] threeWithSessions() {
        elected(withTopic(Images.cluster(3)));
        long[] sessions = {open(1), open(2), open(3)};
        for (long session : sessions) {
            heartbeat(session);
        }
        effects.clear();
        return sessions;
    }

    @Test
    void fencesANodeImmediatelyIfItsSessionFailsAndItsPortIsClosed() {
        long second = threeWithSessions()[1];

        step(new SessionBroken(second));
        var probe = effectsOf(Probe.class).getFirst();
        assertThat(probe.nodeId()).isEqualTo(2);
        step(new ProbeCompleted(probe.id(), Reachability.REFUSED));

        assertThat(isFenced(2)).isTrue();
        assertThat(partition().leader()).isEqualTo(3);
    }

    @Test
    void allowsANodeWithAnOpenPortToReconnect() {
        var sessions = threeWithSessions();
        step(new SessionBroken(sessions[1]));
        step(new ProbeCompleted(effectsOf(Probe.class).getFirst().id(), Reachability.CONNECTED));
        advance(300, sessions[0], sessions[2]);
        assertThat(isFenced(2)).isFalse();

        long again = open(2);
        advance(5_000, sessions[0], again, sessions[2]);

        assertThat(isFenced(2)).isFalse();
    }

    /// The port of a killed process may accept connections for a short time.
    @Test
    void probesAgainIfThePortIsOpenAfterASessionFailure() {
        var sessions = threeWithSessions();
        step(new SessionBroken(sessions[1]));
        step(new ProbeCompleted(effectsOf(Probe.class).getFirst().id(), Reachability.CONNECTED));
        var again = effectsOf(Probe.class).getLast();

        nowMs += again.delayMs();
        step(new ProbeCompleted(again.id(), Reachability.REFUSED));

        assertThat(again.delayMs()).isBetween(1L, 50L);
        assertThat(isFenced(2)).isTrue();
    }

    /// A connection attempt that arrives just as the process terminates may get no response.
    @Test
    void probesAgainIfTheProbeTimesOutAfterASessionFailure() {
        var sessions = threeWithSessions();
        step(new SessionBroken(sessions[1]));
        step(new ProbeCompleted(effectsOf(Probe.class).getFirst().id(), Reachability.TIMED_OUT));
        assertThat(isFenced(2)).isFalse();
        var again = effectsOf(Probe.class).getLast();

        nowMs += again.delayMs();
        step(new ProbeCompleted(again.id(), Reachability.REFUSED));

        assertThat(isFenced(2)).isTrue();
    }

    @Test
    void fencesANodeWithAnOpenPortThatDoesNotReconnect() {
        var sessions = threeWithSessions();
        step(new SessionBroken(sessions[1]));
        step(new ProbeCompleted(effectsOf(Probe.class).getFirst().id(), Reachability.CONNECTED));

        advance(SETTINGS.reconnectGraceMs() + 100, sessions[0], sessions[2]);

        assertThat(isFenced(2)).isTrue();
    }

    @Test
    void fencesANodeWithoutHeartbeatsAfterTheSessionTimeout() {
        var sessions = threeWithSessions();

        advance(SETTINGS.sessionTimeoutMs(), sessions[0], sessions[2]);
        assertThat(isFenced(2)).isFalse();
        advance(200, sessions[0], sessions[2]);

        assertThat(isFenced(2)).isTrue();
        assertThat(isFenced(3)).isFalse();
        assertThat(effects).contains(new CloseSession(sessions[1], Reason.SILENT));
    }

    @Test
    void neverFencesItself() {
        var sessions = threeWithSessions();

        step(new SessionBroken(sessions[0]));
        advance(10_000, sessions[1], sessions[2]);

        assertThat(isFenced(1)).isFalse();
    }

    /// Heartbeats that were missed during the controller's own pause do not count against the other
    /// nodes.
    @Test
    void aPausedControllerDoesNotFenceOtherNodes() {
        var sessions = threeWithSessions();
        advance(500, sessions);

        nowMs += 60_000;
        step(new Tick());
        nowMs += 100;
        step(new Tick());

        assertThat(isFenced(2)).isFalse();
        assertThat(isFenced(3)).isFalse();
    }

    @Test
    void aNewControllerProbesEveryNodeAndFencesCrashedOnesImmediately() {
        elected(withTopic(Images.cluster(3)));

        var probes = effectsOf(Probe.class);
        assertThat(probes).extracting(Probe::nodeId).containsExactly(2, 3);
        step(new ProbeCompleted(probes.getFirst().id(), Reachability.REFUSED));
        step(new ProbeCompleted(probes.getLast().id(), Reachability.CONNECTED));

        assertThat(isFenced(2)).isTrue();
        assertThat(isFenced(3)).isFalse();
        assertThat(partition().leader()).isEqualTo(3);
    }

    @Test
    void aNewControllerFencesItsPredecessorAsSoonAsThatHasShutDown() {
        var cluster = Images.cluster(3);
        long epoch = Objects.requireNonNull(cluster.node(2)).nodeEpoch();
        elected(Images.after(new BeginControlledShutdown(2, epoch), cluster));
        step(new ProbeCompleted(effectsOf(Probe.class).getFirst().id(), Reachability.CONNECTED));
        var again = effectsOf(Probe.class).getLast();

        nowMs += again.delayMs();
        step(new ProbeCompleted(again.id(), Reachability.REFUSED));

        assertThat(isFenced(2)).isTrue();
    }

    @Test
    void aNewControllerFencesNodesThatOpenNoSessionWithinTheTimeout() {
        elected(withTopic(Images.cluster(3)));
        effectsOf(Probe.class)
                .forEach(probe -> step(new ProbeCompleted(probe.id(), Reachability.TIMED_OUT)));
        long third = open(3);

        advance(SETTINGS.sessionTimeoutMs() - 100, third);
        assertThat(isFenced(2)).isFalse();
        advance(200, third);

        assertThat(isFenced(2)).isTrue();
        assertThat(isFenced(3)).isFalse();
    }

    @Test
    void aNewControllerWaitsWhileFirstSessionsKeepArriving() {
        elected(Images.cluster(6));
        long timeoutMs = SETTINGS.sessionTimeoutMs();

        advance(timeoutMs - 100);
        long second = open(2);
        advance(timeoutMs / 2 - 100, second);
        long third = open(3);
        advance(timeoutMs / 2 - 100, second, third);
        assertThat(isFenced(4)).isFalse();
        advance(200, second, third);

        assertThat(isFenced(4)).isTrue();
        assertThat(isFenced(3)).isFalse();
    }

    @Test
    void aNewControllerWaitsForFirstSessionsAtMostFiveTimeouts() {
        elected(Images.cluster(30));
        long stepMs = SETTINGS.sessionTimeoutMs() / 4;
        var sessions = new long[20];

        for (int i = 0; i < sessions.length; i++) {
            assertThat(isFenced(30)).isFalse();
            sessions[i] = open(i + 2);
            advance(stepMs, Arrays.copyOf(sessions, i + 1));
        }

        assertThat(isFenced(30)).isTrue();
    }

    @Test
    void unfencesANodeOnceItHasCaughtUp() {
        elected(withTopic(Images.cluster(3)));
        apply(Images.fence(2, image));
        long second = open(2);
        long now = image.appliedIndex();

        step(new Heartbeat(second, now - 1, now - 1, false, ProgressReport.NONE));
        assertThat(isFenced(2)).isTrue();
        step(new Heartbeat(second, now, now, false, ProgressReport.NONE));

        assertThat(isFenced(2)).isFalse();
    }

    /// A killed node restarts immediately. Late events from its previous incarnation must have no
    /// effect.
    @Test
    void aRestartedNodeIsUnfencedAndALateFailureOfItsOldSessionIsIgnored() {
        var sessions = threeWithSessions();
        apply(Images.node(2, 77, null, false));
        assertThat(effects).contains(new CloseSession(sessions[1], Reason.REPLACED));
        long again = open(2);
        heartbeat(again);
        assertThat(isFenced(2)).isFalse();
        effects.clear();

        step(new SessionBroken(sessions[1]));
        advance(5_000, sessions[0], again, sessions[2]);

        assertThat(effectsOf(Probe.class)).isEmpty();
        assertThat(isFenced(2)).isFalse();
    }

    /// Classic bug 19: the session fails and a probe is sent, but the node restarts before the
    /// probe completes.
    @Test
    void aLateProbeResultDoesNotFenceTheNextIncarnation() {
        var sessions = threeWithSessions();
        step(new SessionBroken(sessions[1]));
        var probe = effectsOf(Probe.class).getFirst();
        apply(Images.node(2, 77, null, false));
        long again = open(2);
        heartbeat(again);
        assertThat(isFenced(2)).isFalse();

        step(new ProbeCompleted(probe.id(), Reachability.REFUSED));

        assertThat(isFenced(2)).isFalse();
    }

    /// A probe result applies only to the incarnation that was probed, even if the next one has
    /// also lost its session.
    @Test
    void aLateProbeResultDoesNotShortenTheDeadlineOfTheNextIncarnation() {
        var sessions = threeWithSessions();
        step(new SessionBroken(sessions[1]));
        var late = effectsOf(Probe.class).getFirst();
        apply(Images.node(2, 77, null, false));
        long again = open(2);
        heartbeat(again);
        step(new SessionBroken(again));

        step(new ProbeCompleted(late.id(), Reachability.REFUSED));

        assertThat(isFenced(2)).isFalse();
    }

    @Test
    void keepsTheLaterIncarnationOfTwoSessionsAheadOfTheImage() {
        threeWithSessions();

        step(new SessionOpened(60, 2, Images.id(61), 61));
        step(new SessionOpened(59, 2, Images.id(60), 60));

        assertThat(effects).contains(new CloseSession(59, Reason.REPLACED));
        assertThat(effects).doesNotContain(new CloseSession(60, Reason.REPLACED));
    }

    @Test
    void rejectsASessionOfAPreviousIncarnation() {
        threeWithSessions();
        var former = Objects.requireNonNull(image.node(2));
        apply(Images.node(2, 77, null, false));

        step(new SessionOpened(50, 2, former.incarnation(), former.nodeEpoch()));

        assertThat(effects).contains(new CloseSession(50, Reason.UNKNOWN_NODE));
    }

    @Test
    void aSessionThatIsAheadOfTheImageWaitsForIt() {
        elected(withTopic(Images.cluster(3)));
        var ahead = Images.after(Images.node(4, 44, null), image);
        var node = Objects.requireNonNull(ahead.node(4));
        step(new SessionOpened(9, 4, node.incarnation(), node.nodeEpoch()));
        step(new Heartbeat(9, 101, 101, false, ProgressReport.NONE));
        assertThat(effectsOf(CloseSession.class)).isEmpty();

        publish(ahead);

        assertThat(isFenced(4)).isFalse();
    }

    @Test
    void aSessionOfAnUnregisteredNodeIsClosed() {
        elected(withTopic(Images.cluster(3)));

        step(new SessionOpened(9, 7, Images.id(7), 99));
        step(
                new Heartbeat(
                        9, image.appliedIndex(), image.appliedIndex(), false, ProgressReport.NONE));

        assertThat(effects).contains(new CloseSession(9, Reason.UNKNOWN_NODE));
    }

    @Test
    void aNewerSessionOfTheSameIncarnationReplacesTheOlder() {
        var sessions = threeWithSessions();

        long again = open(2);
        step(new SessionBroken(sessions[1]));
        advance(3_000, sessions[0], again, sessions[2]);

        assertThat(effects).contains(new CloseSession(sessions[1], Reason.REPLACED));
        assertThat(isFenced(2)).isFalse();
    }

    @Test
    void movesLeadershipAwayFromANodeInControlledShutdown() {
        long second = threeWithSessions()[1];

        step(
                new Heartbeat(
                        second,
                        image.appliedIndex(),
                        image.appliedIndex(),
                        true,
                        ProgressReport.NONE));

        assertThat(partition().leader()).isEqualTo(3);
        assertThat(effects).contains(new ShutdownProgress(second, 0));
        effects.clear();
        step(new SessionBroken(second));
        assertThat(effectsOf(Probe.class)).isEmpty();
        assertThat(isFenced(2)).isTrue();
    }

    @Test
    void resubmitsALostCommand() {
        var sessions = threeWithSessions();
        deferCommands = true;
        step(new SessionBroken(sessions[1]));
        step(new ProbeCompleted(effectsOf(Probe.class).getFirst().id(), Reachability.REFUSED));
        var lost = effectsOf(Submit.class).getFirst();
        advance(500, sessions[0], sessions[2]);
        assertThat(effectsOf(Submit.class)).hasSize(1);

        deferCommands = false;
        step(new CommandCompleted(lost.id(), null));
        advance(100, sessions[0], sessions[2]);

        assertThat(isFenced(2)).isTrue();
    }

    @Test
    void aNodeThatReconnectsWhileItIsBeingFencedIsUnfencedAfterwards() {
        var sessions = threeWithSessions();
        deferCommands = true;
        step(new SessionBroken(sessions[1]));
        step(new ProbeCompleted(effectsOf(Probe.class).getFirst().id(), Reachability.REFUSED));
        var fencing = effectsOf(Submit.class).getFirst();
        long again = open(2);
        heartbeat(again);

        deferCommands = false;
        commit(fencing.id(), fencing.command());
        heartbeat(again);

        assertThat(committed).hasExactlyElementsOfTypes(FenceNode.class, UnfenceNode.class);
        assertThat(isFenced(2)).isFalse();
    }

    @Test
    void theVisibleIndexIsThatOfTheSlowestLiveNode() {
        var sessions = threeWithSessions();
        step(new Heartbeat(sessions[0], 200, 180, false, ProgressReport.NONE));
        step(new Heartbeat(sessions[1], 200, 150, false, ProgressReport.NONE));
        step(new Heartbeat(sessions[2], 200, 170, false, ProgressReport.NONE));
        assertThat(core.isVisible(150)).isTrue();
        assertThat(core.isVisible(151)).isFalse();

        step(new SessionBroken(sessions[1]));

        assertThat(core.isVisible(170)).isTrue();
        assertThat(core.isVisible(171)).isFalse();
    }

    @Test
    void theOffsetsTopicFollowsAReplicationFactorThatIsReportedAfterTheElection() {
        elected(Images.after(Images.topic("__consumer_offsets", 1, 6, 1), Images.cluster(3)));
        long[] sessions = {open(1), open(2), open(3)};

        step(
                new ControllerEvent.SettingsChanged(
                        new ControllerSettings(
                                2000,
                                500,
                                600_000,
                                true,
                                300_000,
                                2,
                                3,
                                -1,
                                10_000,
                                HealthSettings.DEFAULTS)));
        advance(SETTINGS.sessionTimeoutMs() + 500, sessions);

        assertThat(image.topic("__consumer_offsets").partitions())
                .allSatisfy(partition -> assertThat(partition.replicas()).hasSize(2));
    }

    @Test
    void theOffsetsTopicGrowsWithTheCluster() {
        var one = Images.after(Images.topic("__consumer_offsets", 1, 6, 3), Images.cluster(1));
        elected(one);
        long first = open(1);
        advance(100, first);
        apply(Images.node(2, 2, null));
        apply(Images.node(3, 3, null));
        long[] sessions = {first, open(2), open(3)};

        advance(SETTINGS.sessionTimeoutMs() + 500, sessions);

        var partitions = image.topic("__consumer_offsets").partitions();
        assertThat(partitions)
                .allSatisfy(partition ->
                        assertThat(partition.replicas()).containsExactlyInAnyOrder(1, 2, 3));
        assertThat(partitions.stream().map(partition -> partition.replicas().getFirst()))
                .containsExactlyInAnyOrder(1, 1, 2, 2, 3, 3);
        assertThat(committed.stream().filter(AlterReassignments.class::isInstance)).hasSize(1);
    }

    @Test
    void theOffsetsTopicDoesNotGrowOntoAnImpairedNode() {
        var four = Images.after(Images.topic("__consumer_offsets", 1, 6, 1), Images.cluster(4));
        var full =
                four.node(4).withImpairments(List.of(Impairment.ofNode(Impairment.Cause.DISK_LOW)));
        long onNode4 =
                four.topic("__consumer_offsets").partitions().stream()
                        .filter(partition -> partition.replicas().contains(4))
                        .count();
        elected(new ImageEdit(four).put(full).build());

        advance(SETTINGS.sessionTimeoutMs() + 500, open(1), open(2), open(3), open(4));

        assertThat(image.topic("__consumer_offsets").partitions())
                .allMatch(partition -> partition.replicas().size() == 3)
                .filteredOn(partition -> partition.replicas().contains(4))
                .hasSize((int) onNode4);
    }
}
