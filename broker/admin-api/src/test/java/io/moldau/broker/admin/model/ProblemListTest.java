package io.moldau.broker.admin.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.admin.model.ClusterModel.Disk;
import io.moldau.broker.admin.model.ClusterModel.Problem;
import io.moldau.broker.admin.model.GroupModel.GroupSummary;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class ProblemListTest {
    private final ProblemList problems = new ProblemList();

    private static Disk disk(boolean online, boolean full, long freeBytes) {
        return new Disk(
                "/data", online, full, null, freeBytes, 1_000, "The disk has failed.", null);
    }

    private static GroupSummary group(int members, double lagSeconds) {
        return new GroupSummary(
                "billing", "classic", "Stable", 1, members, 1, 9L, lagSeconds, null);
    }

    @Test
    void anOfflineNodeIsOneProblemWithTheReplicasThatItTakesOutOfSync() {
        var problems = new ProblemList();
        problems.addFenced(2);
        for (var topic : List.of("orders", "payments", "__consumer_offsets")) {
            problems.addUnderReplicated(
                    new TopicPartition(topic, 0), List.of(1, 2, 3), List.of(1, 3), 2);
        }
        problems.addUnderReplicated(
                new TopicPartition("slow", 0), List.of(1, 3, 4), List.of(1, 3), 2);

        assertThat(problems.build(all -> all))
                .filteredOn(problem -> !problem.isConsequence())
                .extracting(Problem::message)
                .containsExactly(
                        "Node 2 is offline: start it, or check its log and its network. Meanwhile, 2 ordinary and 1 internal partitions have fewer in-sync replicas.",
                        "1 partition has an out-of-sync replica (slow-0). If it does not catch up, find its node with 'moldau topics describe'.");
    }

    @Test
    void reportsNothingWithinTheThresholds() {
        problems.checkDisk(1, disk(true, false, 3_000));
        problems.checkCertificate(1, 30L);
        problems.checkLoad(1, 0.7);
        problems.checkLoad(2, null);
        problems.checkGroups(List.of(group(1, 600), group(0, 1_200)));

        assertThat(problems.build(all -> all)).isEmpty();
    }

    @Test
    void listsTheMostSevereFirst() {
        problems.checkGroups(List.of(group(1, 1_200)));
        problems.checkLoad(1, 0.9);
        problems.addNodeNearLimit(1, 0.9, "its open files", "", "Raise the limit.");
        problems.checkCertificate(1, 1L);
        problems.checkCertificate(2, -1L);
        problems.checkDisk(1, disk(true, false, 2_048));
        problems.checkDisk(2, disk(true, true, 0));
        problems.checkDisk(3, disk(false, false, 0));
        problems.addUnderReplicated(
                new TopicPartition("orders", 10), List.of(4, 5, 6), List.of(4, 5), 2);
        problems.addUnderReplicated(
                new TopicPartition("orders", 2), List.of(4, 5, 6), List.of(4, 5), 2);
        problems.addUnderReplicated(
                new TopicPartition("orders", 0), List.of(4, 5, 6), List.of(4), 2);

        assertThat(problems.build(all -> all))
                .extracting(Problem::message)
                .containsExactly(
                        "1 partition has too few in-sync replicas for acks=all (orders-0). Such writes fail: start or repair the nodes with the other replicas.",
                        "Node 3: The disk has failed. Repair or replace the disk, and restart the node.",
                        "Node 2 has 0 B left on /data, so produce requests are rejected: enlarge the disk, lower the retention of topics, or add a node.",
                        "A certificate of node 2 has expired: find it with 'moldau cluster info', and renew it.",
                        "2 partitions have an out-of-sync replica (orders-2, orders-10). If it does not catch up, find its node with 'moldau topics describe'.",
                        "Node 1 has 2 KB left on /data: enlarge the disk, lower the retention of topics, or add a node.",
                        "A certificate of node 1 expires in 1 day: find it with 'moldau cluster info', and renew it.",
                        "Node 1 is busy, with little idle time: find the heaviest clients with 'moldau top', or add CPUs or nodes.",
                        "Node 1 uses 90% of its open files. Raise the limit.",
                        "Group billing is 20 min behind: find the cause with 'moldau groups explain'.");
    }

    @Test
    void countsHiddenPartitionsWithoutNamingThem() {
        problems.addOffline(new TopicPartition("secret", 0));

        assertThat(problems.build(_ -> List.of()))
                .singleElement()
                .returns(1, Problem::partitions)
                .asString()
                .doesNotContain("secret");
    }

    @Test
    void namesTheStepForAnOfflinePartitionWhoseNodesAreOnline() {
        problems.addOffline(new TopicPartition("orders", 0));

        assertThat(problems.build(all -> all))
                .singleElement()
                .asString()
                .contains("stop any node that has lost its log")
                .contains("'moldau partitions elect TOPIC --unclean', which may lose records");
    }

    @Test
    void doesNotAskToStartNodesIfNoReplicaIsEligible() {
        problems.addWithoutEligibleReplica(new TopicPartition("orders", 0));

        assertThat(problems.build(all -> all))
                .singleElement()
                .asString()
                .contains("no replica is known to have the records")
                .contains("--unclean")
                .doesNotContain("Start the nodes");
    }

    @Test
    void doesNotAskTheBalancerWithoutAController() {
        problems.addOffline(new TopicPartition("orders", 0));
        problems.addNoController();

        problems.checkRestores(() -> {
            throw new AssertionError("asked the balancer");
        });

        assertThat(problems.build(all -> all)).hasSize(2);
    }
}
