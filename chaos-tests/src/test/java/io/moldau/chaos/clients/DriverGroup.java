package io.moldau.chaos.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.load.GroupChecker;
import io.moldau.chaos.load.MemberEvent;
import io.moldau.testing.TestClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/// A group whose members all use the same client library. Tests add and remove members while
/// records are produced.
final class DriverGroup implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final ClientLibrary client;
    private final String bootstrap;
    private final String group;
    private final List<String> topics;
    private final Admin admin;
    private final List<ClientProcess> activeMembers = new ArrayList<>();
    private final List<MemberHistory> memberHistories = new ArrayList<>();

    DriverGroup(ClientLibrary client, String bootstrap, String group, List<String> topics) {
        this.client = client;
        this.bootstrap = bootstrap;
        this.group = group;
        this.topics = topics;
        admin = TestClients.of(bootstrap).admin();
    }

    /// Adds a member and waits until each partition has exactly one owner and each member has a
    /// partition.
    void addMember() {
        var member = client.start(group + "-" + (memberHistories.size() + 1), bootstrap);
        activeMembers.add(member);
        memberHistories.add(member.history());
        member.join(group, topics);
        awaitCompleteAssignment();
    }

    /// Removes the newest member and waits until the others own all partitions.
    void removeMember() {
        var member = activeMembers.removeLast();
        member.leave();
        member.close();
        if (!activeMembers.isEmpty()) {
            awaitCompleteAssignment();
        }
    }

    private void awaitCompleteAssignment() {
        var partitions = endOffsets().keySet();
        await("a complete assignment, member count " + activeMembers.size())
                .atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(activeMembers)
                                .allSatisfy(
                                        member -> assertThat(member.history().failures()).isEmpty())
                                .satisfies(members ->
                                        assertThat(assignedPartitions(members))
                                                .isEqualTo(new TreeSet<>(partitions)))
                                .allSatisfy(member ->
                                        assertThat(member.history().assignment()).isNotEmpty()));
    }

    /// Returns all assigned partitions. A partition with two owners is added again with a suffix,
    /// so that the result cannot equal the expected set.
    private static Set<String> assignedPartitions(List<? extends ClientProcess> members) {
        var assigned = new TreeSet<String>();
        for (var member : members) {
            for (var partition : member.history().assignment()) {
                assigned.add(assigned.contains(partition) ? partition + " twice" : partition);
            }
        }
        return assigned;
    }

    /// Waits until every record has been consumed.
    void awaitAllConsumed() {
        await("all records of " + topics)
                .atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(GroupChecker.check(histories(), endOffsets())).isEmpty());
    }

    /// Waits until the members have received at least `count` records in total.
    void awaitReceived(int count) {
        await("received " + count)
                .atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(
                                        memberHistories.stream()
                                                .mapToInt(MemberHistory::receivedCount)
                                                .sum())
                                .isGreaterThanOrEqualTo(count));
    }

    void assertNoViolations() {
        assertThat(GroupChecker.check(histories(), Map.of())).isEmpty();
    }

    List<? extends List<? extends MemberEvent>> histories() {
        return memberHistories.stream().map(MemberHistory::events).toList();
    }

    int receivedCount() {
        return memberHistories.stream().mapToInt(MemberHistory::receivedCount).sum();
    }

    /// Returns the log end offset of every partition, keyed by partition name.
    Map<String, Long> endOffsets() {
        try {
            var queries = new HashMap<TopicPartition, OffsetSpec>();
            for (var topic : admin.describeTopics(topics).allTopicNames().get().values()) {
                topic.partitions()
                        .forEach(p ->
                                queries.put(
                                        new TopicPartition(topic.name(), p.partition()),
                                        OffsetSpec.latest()));
            }
            var ends = new HashMap<String, Long>();
            admin.listOffsets(queries)
                    .all()
                    .get()
                    .forEach((tp, end) -> ends.put(tp.toString(), end.offset()));
            return ends;
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /// Returns the group's committed offsets, keyed by partition name.
    Map<String, Long> committedOffsets() {
        try {
            var committed = new HashMap<String, Long>();
            admin.listConsumerGroupOffsets(group)
                    .partitionsToOffsetAndMetadata()
                    .get()
                    .forEach((tp, position) -> committed.put(tp.toString(), position.offset()));
            return committed;
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        activeMembers.forEach(ClientProcess::close);
        admin.close();
    }
}
