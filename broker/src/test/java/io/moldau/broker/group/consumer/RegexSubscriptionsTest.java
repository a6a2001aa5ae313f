package io.moldau.broker.group.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RegexSubscriptionsTest {
    private final ConsumerRig rig = new ConsumerRig();

    @BeforeEach
    void createTopics() {
        rig.store.withTopic("log-mine", 4);
        rig.store.withTopic("log-theirs", 4);
        rig.denied.add("alice:log-theirs");
    }

    private ConsumerRig.Client member(String id, String principal) {
        var member = rig.client(id);
        member.principal = principal;
        member.topics = List.of();
        member.regex = Optional.of("log-.*");
        return member;
    }

    private int twoSettledMembers() {
        member("a1", "alice");
        member("a2", "alice");
        rig.settle();
        return rig.group.epoch();
    }

    @Test
    void eachMemberIsAssignedWhatItsOwnPrincipalMayDescribe() {
        var alice = member("a", "alice");
        var root = member("r", "root");

        rig.settle();

        assertThat(alice.consumedTopics()).containsOnly("log-mine");
        assertThat(root.consumedTopics()).containsOnly("log-theirs");
        assertThat(rig.group.stateName()).isEqualTo("Stable");
    }

    @Test
    void aGrantCausesOneRebalance() {
        int epoch = twoSettledMembers();

        rig.denied.clear();
        rig.settle();

        assertThat(rig.group.epoch()).isEqualTo(epoch + 1);
        assertThat(rig.clients).allMatch(member -> member.owned.size() == 4);
    }

    @Test
    void aDenialRevokesTheTopicInTheNextHeartbeat() {
        twoSettledMembers();
        rig.settings = ConsumerGroupSettings.defaults();

        rig.denied.add("alice:log-mine");

        assertThat(rig.clients).allMatch(member -> member.reports().owned.isEmpty());
    }

    @Test
    void aNewTopicThatIsDeniedCausesNoRebalance() {
        rig.denied.add("alice:log-new");
        int epoch = twoSettledMembers();

        rig.store.withTopic("log-new", 1);
        rig.settle();

        assertThat(rig.group.epoch()).isEqualTo(epoch);
    }

    @Test
    void aFailoverCausesNoRebalance() {
        int epoch = twoSettledMembers();

        rig.takeOver();
        rig.settle();

        assertThat(rig.group.epoch()).isEqualTo(epoch);
        assertThat(rig.clients).allMatch(member -> member.owned.size() == 2);
    }

    @Test
    void aMemberIsNotAssignedTheTopicsOfAnotherPrincipalAfterAFailover() {
        var alice = member("a", "alice");
        var root = member("r", "root");
        rig.settle();
        rig.takeOver();
        root.leaves();

        rig.authorizerFails = true;
        rig.settle();

        assertThat(alice.consumedTopics()).containsOnly("log-mine");
    }

    @Test
    void aFailingAuthorizerNeitherRevokesNorAssigns() {
        twoSettledMembers();

        rig.authorizerFails = true;
        rig.store.withTopic("log-new", 2);
        rig.settle();

        assertThat(rig.clients).allMatch(member -> member.owned.size() == 2);
    }
}
