package io.moldau.broker.group.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RegexSubscriptionsTest {
    private final ConsumerGroupFixture fixture = new ConsumerGroupFixture();

    @BeforeEach
    void createTopics() {
        fixture.store.withTopic("log-mine", 4);
        fixture.store.withTopic("log-theirs", 4);
        fixture.denied.add("alice:log-theirs");
    }

    private ConsumerGroupFixture.Client member(String id, String principal) {
        var member = fixture.client(id);
        member.principal = principal;
        member.topics = List.of();
        member.regex = Optional.of("log-.*");
        return member;
    }

    private int twoStableMembers() {
        member("a1", "alice");
        member("a2", "alice");
        fixture.reconcileAll();
        return fixture.group.epoch();
    }

    @Test
    void eachMemberIsAssignedWhatItsOwnPrincipalMayDescribe() {
        var alice = member("a", "alice");
        var root = member("r", "root");

        fixture.reconcileAll();

        assertThat(alice.consumedTopics()).containsOnly("log-mine");
        assertThat(root.consumedTopics()).containsOnly("log-theirs");
        assertThat(fixture.group.stateName()).isEqualTo("Stable");
    }

    @Test
    void aGrantCausesOneRebalance() {
        int epoch = twoStableMembers();

        fixture.denied.clear();
        fixture.reconcileAll();

        assertThat(fixture.group.epoch()).isEqualTo(epoch + 1);
        assertThat(fixture.clients).allMatch(member -> member.owned.size() == 4);
    }

    @Test
    void aDenialRevokesTheTopicInTheNextHeartbeat() {
        twoStableMembers();
        fixture.settings = ConsumerGroupSettings.defaults();

        fixture.denied.add("alice:log-mine");

        assertThat(fixture.clients).allMatch(member -> member.heartbeats().owned.isEmpty());
    }

    @Test
    void aNewTopicThatIsDeniedCausesNoRebalance() {
        fixture.denied.add("alice:log-new");
        int epoch = twoStableMembers();

        fixture.store.withTopic("log-new", 1);
        fixture.reconcileAll();

        assertThat(fixture.group.epoch()).isEqualTo(epoch);
    }

    @Test
    void aFailoverCausesNoRebalance() {
        int epoch = twoStableMembers();

        fixture.failOver();
        fixture.reconcileAll();

        assertThat(fixture.group.epoch()).isEqualTo(epoch);
        assertThat(fixture.clients).allMatch(member -> member.owned.size() == 2);
    }

    @Test
    void aMemberIsNotAssignedTheTopicsOfAnotherPrincipalAfterAFailover() {
        var alice = member("a", "alice");
        var root = member("r", "root");
        fixture.reconcileAll();
        fixture.failOver();
        root.leaves();

        fixture.authorizerFails = true;
        fixture.reconcileAll();

        assertThat(alice.consumedTopics()).containsOnly("log-mine");
    }

    @Test
    void aFailingAuthorizerNeitherRevokesNorAssigns() {
        twoStableMembers();

        fixture.authorizerFails = true;
        fixture.store.withTopic("log-new", 2);
        fixture.reconcileAll();

        assertThat(fixture.clients).allMatch(member -> member.owned.size() == 2);
    }
}
