package io.moldau.chaos.clients;

import static io.moldau.testing.TestClients.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.load.DeliveryEvent;
import io.moldau.chaos.load.GroupChecker;
import io.moldau.chaos.load.IdempotentProducers;
import io.moldau.chaos.load.MigrationGroupMember;
import io.moldau.chaos.load.MigrationGroupMember.OwnershipTracker;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.common.GroupType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Migrates a group from the classic protocol to the consumer protocol and back, one member at a
/// time, while records are produced.
///
/// System property: `moldau.migration.members` (default 20).
@Tag(Tier.FULL)
class GroupMigrationIT {
    private static final int MEMBERS = Integer.getInteger("moldau.migration.members", 20);
    private static final int PARTITIONS = 2 * MEMBERS;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String TOPIC = "moving";
    private static final String GROUP = "movers";

    private final OwnershipTracker ownership = new OwnershipTracker();
    private final Deque<MigrationGroupMember> members = new ArrayDeque<>();
    private final List<MigrationGroupMember> allMembers = new ArrayList<>();

    @Test
    void migratesUnderLoadWithoutLosingRecords() {
        try (var broker =
                        AcceptanceSupport.startBroker(
                                "migration",
                                "group.initial.rebalance.delay.ms=0",
                                "group.consumer.heartbeat.interval.ms=300",
                                "group.consumer.assignment.interval.ms=0");
                var admin = TestClients.of(broker.bootstrap()).admin()) {
            TestClients.of(broker.bootstrap()).createTopic(TOPIC, PARTITIONS);
            var producers = new IdempotentProducers(broker.bootstrap(), TOPIC, PARTITIONS);
            try (producers) {
                producers.start(1);
                producers.burst(40_000);
                for (int i = 0; i < MEMBERS; i++) {
                    addMember(broker.bootstrap(), "classic");
                }
                awaitAllOwned();
                migrateTo(broker.bootstrap(), "consumer");
                assertThat(groupType(admin)).isEqualTo(GroupType.CONSUMER);
                migrateTo(broker.bootstrap(), "classic");
                assertThat(groupType(admin)).isEqualTo(GroupType.CLASSIC);
            }
            awaitAllRead(producers.history());
            members.forEach(MigrationGroupMember::close);
            assertThat(ownership.violations()).isEmpty();
        }
    }

    private void addMember(String bootstrap, String protocol) {
        var name = "member-" + allMembers.size();
        var member = new MigrationGroupMember(bootstrap, GROUP, TOPIC, protocol, name, ownership);
        allMembers.add(member);
        members.add(member);
    }

    /// Replaces the members, one at a time, with members that use `protocol`.
    private void migrateTo(String bootstrap, String protocol) {
        for (int i = 0; i < MEMBERS; i++) {
            addMember(bootstrap, protocol);
            members.removeFirst().close();
            await("the new member has an assignment")
                    .atMost(TIMEOUT)
                    .until(members.getLast()::hasPartitions);
        }
        awaitAllOwned();
    }

    private void awaitAllOwned() {
        await("every partition is assigned")
                .atMost(TIMEOUT)
                .until(() -> ownership.ownedCount() == PARTITIONS);
    }

    private static GroupType groupType(Admin admin) {
        return get(admin.listGroups().all()).stream()
                .filter(group -> group.groupId().equals(GROUP))
                .findFirst()
                .flatMap(GroupListing::type)
                .orElseThrow();
    }

    private void awaitAllRead(List<DeliveryEvent> produced) {
        var endOffsets = new HashMap<String, Long>();
        for (var event : produced) {
            if (event instanceof DeliveryEvent.Acknowledged(_, var partition, _, long offset)) {
                endOffsets.merge(partition, offset + 1, Math::max);
            }
        }
        await("every record is consumed")
                .atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(
                                        GroupChecker.check(
                                                allMembers.stream()
                                                        .map(MigrationGroupMember::history)
                                                        .toList(),
                                                endOffsets))
                                .isEmpty());
    }
}
