package io.moldau.chaos.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.load.Event;
import io.moldau.chaos.load.GroupChecker;
import io.moldau.chaos.load.MovingMember;
import io.moldau.chaos.load.MovingMember.Register;
import io.moldau.chaos.load.Producers;
import io.moldau.chaos.run.Acceptance;
import io.moldau.chaos.run.Topics;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.KafkaFuture;
import org.junit.jupiter.api.Test;

/// Migrates a group from the classic protocol to the consumer protocol and back, one member at a
/// time, while records are produced.
///
/// System property: `moldau.migration.members` (default 20).
class GroupMigrationIT {
    private static final int MEMBERS = Integer.getInteger("moldau.migration.members", 20);
    private static final int PARTITIONS = 2 * MEMBERS;
    private static final Duration SETTLES = Duration.ofSeconds(60);
    private static final String TOPIC = "moving";
    private static final String GROUP = "movers";

    private final Register register = new Register();
    private final Deque<MovingMember> members = new ArrayDeque<>();
    private final List<MovingMember> all = new ArrayList<>();

    @Test
    void aGroupMovesUnderLoadAndLosesNothing() {
        try (var broker =
                        Acceptance.startBroker(
                                "migration",
                                "group.initial.rebalance.delay.ms=0",
                                "group.consumer.heartbeat.interval.ms=300",
                                "group.consumer.assignment.interval.ms=0");
                var admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrap()))) {
            Topics.create(broker.bootstrap(), TOPIC, PARTITIONS);
            var producers = new Producers(broker.bootstrap(), TOPIC, PARTITIONS);
            try (producers) {
                producers.start(1);
                for (int i = 0; i < MEMBERS; i++) {
                    add(broker.bootstrap(), "classic");
                }
                awaitAllOwned();
                move(broker.bootstrap(), "consumer");
                assertThat(type(admin)).isEqualTo(GroupType.CONSUMER);
                move(broker.bootstrap(), "classic");
                assertThat(type(admin)).isEqualTo(GroupType.CLASSIC);
            }
            awaitAllRead(producers.history());
            members.forEach(MovingMember::close);
            assertThat(register.faults()).isEmpty();
        }
    }

    private void add(String bootstrap, String protocol) {
        var name = "member-" + all.size();
        var member = new MovingMember(bootstrap, GROUP, TOPIC, protocol, name, register);
        all.add(member);
        members.add(member);
    }

    /// Replaces the members, one at a time, with members that use `protocol`.
    private void move(String bootstrap, String protocol) {
        for (int i = 0; i < MEMBERS; i++) {
            add(bootstrap, protocol);
            members.removeFirst().close();
            await("the new member has an assignment")
                    .atMost(SETTLES)
                    .until(members.getLast()::hasPartitions);
        }
        awaitAllOwned();
    }

    private void awaitAllOwned() {
        await("every partition is assigned")
                .atMost(SETTLES)
                .until(() -> register.ownedCount() == PARTITIONS);
    }

    private static GroupType type(Admin admin) {
        return get(admin.listGroups().all()).stream()
                .filter(group -> group.groupId().equals(GROUP))
                .findFirst()
                .flatMap(GroupListing::type)
                .orElseThrow();
    }

    private static <T> T get(KafkaFuture<T> future) {
        return future.toCompletionStage().toCompletableFuture().join();
    }

    private void awaitAllRead(List<Event> produced) {
        var ends = new HashMap<String, Long>();
        for (var event : produced) {
            if (event instanceof Event.Acknowledged(_, var partition, _, long offset)) {
                ends.merge(partition, offset + 1, Math::max);
            }
        }
        await("every record is consumed")
                .atMost(SETTLES)
                .untilAsserted(() ->
                        assertThat(
                                        GroupChecker.check(
                                                all.stream().map(MovingMember::history).toList(),
                                                ends))
                                .isEmpty());
    }
}
