package io.moldau.quorum.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.Images;
import io.moldau.metadata.MetadataCommand;
import io.moldau.quorum.controller.ControllerEffect.Demote;
import io.moldau.quorum.controller.ControllerEffect.Promote;
import io.moldau.quorum.controller.ControllerEffect.Remove;
import io.moldau.quorum.controller.ControllerEvent.Member;
import io.moldau.quorum.controller.ControllerEvent.Membership;
import io.moldau.quorum.controller.ControllerEvent.MembershipChanged;
import io.moldau.quorum.controller.ControllerEvent.SessionBroken;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/// Tests the voter set as nodes join, leave and stay offline.
class VoterSetManagerTest extends ControllerFixture {
    private Member member(int node) {
        return new Member(node, Objects.requireNonNull(image.node(node)).directoryId());
    }

    private List<Member> members(int... nodes) {
        return IntStream.of(nodes).mapToObj(this::member).toList();
    }

    /// Starts a cluster of `nodes` live nodes with the given voters.
    private long[] startCluster(int nodes, int... voters) {
        elected(Images.cluster(nodes));
        long[] sessions = IntStream.rangeClosed(1, nodes).mapToLong(this::open).toArray();
        for (long session : sessions) {
            heartbeat(session);
        }
        setVoters(nodes, voters);
        return sessions;
    }

    private void setVoters(int nodes, int... voters) {
        var observers =
                IntStream.rangeClosed(1, nodes)
                        .filter(id -> IntStream.of(voters).noneMatch(voter -> voter == id))
                        .toArray();
        step(new MembershipChanged(new Membership(members(voters), members(observers))));
    }

    @Test
    void makesTheFirstThreeNodesVoters() {
        var sessions = startCluster(3, 1);

        advance(100, sessions);
        setVoters(3, 1, 2);
        advance(100, sessions);
        setVoters(3, 1, 2, 3);
        advance(1_000, sessions);

        assertThat(effects.stream().filter(Promote.class::isInstance))
                .containsExactly(new Promote(member(2)), new Promote(member(3)));
    }

    /// A quorum of two voters cannot commit if either one fails.
    @Test
    void aTwoNodeClusterHasOneVoter() {
        advance(10_000, startCluster(2, 1));

        assertThat(effectsOf(Promote.class)).isEmpty();
    }

    @Test
    void fiveNodesHaveFiveVotersAndFourHaveThree() {
        advance(1_000, startCluster(4, 1, 2, 3));
        assertThat(effectsOf(Promote.class)).isEmpty();

        core = new ControllerCore(1, SETTINGS);
        advance(100, startCluster(5, 1, 2, 3));

        assertThat(effectsOf(Promote.class)).containsExactly(new Promote(member(4)));
    }

    @Test
    void doesNotPromoteANodeThatAnOperatorDemoted() {
        var sessions = startCluster(4, 1, 2);
        apply(new MetadataCommand.SetObserverOnly(3, true));

        advance(100, sessions);

        assertThat(effectsOf(Promote.class)).containsExactly(new Promote(member(4)));
    }

    @Test
    void replacesAVoterThatWasOfflineForTooLong() {
        var sessions = startCluster(4, 1, 2, 3);
        step(new SessionBroken(sessions[1]));
        long[] liveSessions = {sessions[0], sessions[2], sessions[3]};
        advance(SETTINGS.replaceVoterAfterMs() - 1_000, liveSessions);
        assertThat(effectsOf(Promote.class)).isEmpty();

        advance(2_000, liveSessions);
        assertThat(effectsOf(Promote.class)).containsExactly(new Promote(member(4)));
        setVoters(4, 1, 2, 3, 4);
        advance(100, liveSessions);

        assertThat(effectsOf(Demote.class)).containsExactly(new Demote(member(2)));
        assertThat(effectsOf(Remove.class)).isEmpty();
    }

    @Test
    void keepsAnOfflineVoterIfThereIsNoReplacement() {
        var sessions = startCluster(3, 1, 2, 3);
        step(new SessionBroken(sessions[1]));

        advance(SETTINGS.replaceVoterAfterMs() * 2, sessions[0], sessions[2]);

        assertThat(effectsOf(Remove.class)).isEmpty();
        assertThat(effectsOf(Demote.class)).isEmpty();
    }

    @Test
    void removesAVoterThatWasUnregistered() {
        var sessions = startCluster(3, 1, 2, 3);
        step(new SessionBroken(sessions[1]));
        var unregistered = member(2);
        apply(new MetadataCommand.UnregisterNode(2));

        advance(100, sessions[0], sessions[2]);

        assertThat(effectsOf(Remove.class)).containsExactly(new Remove(unregistered));
    }

    /// Initial voters are members of the quorum before they have registered.
    @Test
    void keepsAnInitialVoterThatHasNotRegisteredYet() {
        elected(Images.cluster(2));
        long[] sessions = {open(1), open(2)};
        var initialVoter = new Member(3, Uuid.randomUuid());
        var voters = List.of(member(1), member(2), initialVoter);
        step(new MembershipChanged(new Membership(voters, List.of())));

        advance(SETTINGS.replaceVoterAfterMs() / 2, sessions);

        assertThat(effectsOf(Remove.class)).isEmpty();
        assertThat(effectsOf(Demote.class)).isEmpty();
    }

    /// The replacement is a voter before it has registered with its new directory id.
    @Test
    void keepsAVoterThatReplacesALostDisk() {
        var sessions = startCluster(3, 1, 2, 3);
        step(new SessionBroken(sessions[1]));
        var replacement = new Member(2, new Uuid(22, 22));

        step(
                new MembershipChanged(
                        new Membership(List.of(member(1), replacement, member(3)), List.of())));
        advance(5_000, sessions[0], sessions[2]);

        assertThat(effectsOf(Remove.class)).isEmpty();
        assertThat(effectsOf(Demote.class)).isEmpty();
    }

    @Test
    void makesNoChangeWithoutALiveMajority() {
        var sessions = startCluster(5, 1, 2, 3);
        step(new SessionBroken(sessions[1]));
        step(new SessionBroken(sessions[2]));

        advance(SETTINGS.replaceVoterAfterMs() * 2, sessions[0], sessions[3], sessions[4]);

        assertThat(effectsOf(Promote.class)).isEmpty();
        assertThat(effectsOf(Remove.class)).isEmpty();
        assertThat(effectsOf(Demote.class)).isEmpty();
    }
}
