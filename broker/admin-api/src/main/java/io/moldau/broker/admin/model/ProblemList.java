package io.moldau.broker.admin.model;

import static io.moldau.broker.admin.model.ProblemKind.CERTIFICATE_EXPIRING;
import static io.moldau.broker.admin.model.ProblemKind.DISK_FAILED;
import static io.moldau.broker.admin.model.ProblemKind.DISK_FILLING;
import static io.moldau.broker.admin.model.ProblemKind.DISK_FULL;
import static io.moldau.broker.admin.model.ProblemKind.GROUP_LAGGING;
import static io.moldau.broker.admin.model.ProblemKind.LINK_FAILING;
import static io.moldau.broker.admin.model.ProblemKind.NODE_BUSY;
import static io.moldau.broker.admin.model.ProblemKind.NODE_FENCED;
import static io.moldau.broker.admin.model.ProblemKind.NODE_NEAR_LIMIT;
import static io.moldau.broker.admin.model.ProblemKind.NO_CONTROLLER;
import static io.moldau.broker.admin.model.ProblemKind.OFFLINE_PARTITIONS;
import static io.moldau.broker.admin.model.ProblemKind.RESTORE_BLOCKED;
import static io.moldau.broker.admin.model.ProblemKind.UNDER_MIN_ISR;
import static io.moldau.broker.admin.model.ProblemKind.UNDER_REPLICATED;

import io.moldau.broker.admin.model.ClusterModel.Disk;
import io.moldau.broker.admin.model.ClusterModel.LinkSummary;
import io.moldau.broker.admin.model.ClusterModel.Problem;
import io.moldau.broker.admin.model.ClusterModel.Severity;
import io.moldau.broker.admin.model.GroupModel.GroupSummary;
import io.moldau.broker.text.NameLists;
import io.moldau.env.UnitFormat;
import io.moldau.metadata.MoveReason;
import io.moldau.metadata.balancer.BalancerStatus;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/// Decides what is a problem of a cluster, and describes it. The thresholds are those of `moldau
/// generate alerts`, but they apply immediately. A message ends with the operator's next step.
public final class ProblemList {
    public static final String NO_CONTROLLER_MESSAGE =
            "There is no active controller, so no leader can be elected, no offset can be committed, and the metadata may be outdated: start a majority of the voters.";

    /// A disk is filling if its free space is below this multiple of `disk.min.free.bytes`.
    private static final int DISK_FREE_FACTOR = 3;

    private static final long CERTIFICATE_DAYS_MIN = 30;
    private static final double BUSY_MAX = 0.7;
    public static final double LIMIT_USAGE_MAX = 0.8;
    private static final long LAG_SECONDS_MAX = 600;
    private static final int GROUPS_MAX = 10;
    public static final long UPLOADS_BEHIND_MS_MAX = 300_000;

    /// The next step for a disk that has failed.
    public static final String REPLACE_DISK = "Repair or replace the disk, and restart the node";

    /// The next step for a disk that is full or filling.
    public static final String FREE_SPACE =
            "enlarge the disk, lower the retention of topics, or add a node.";

    /// The problems of a node that take its replicas out of sync.
    private static final Set<ProblemKind> OUTAGES =
            EnumSet.of(NODE_FENCED, ProblemKind.NODE_IMPAIRED, DISK_FAILED);

    private final List<Problem> problems = new ArrayList<>();

    /// The index in [#problems] of each node's first outage.
    private final Map<Integer, Integer> outages = new HashMap<>();

    private boolean hasController = true;
    private final Map<TopicPartition, Long> firstLostOffsets = new HashMap<>();
    private final Map<Condition, List<TopicPartition>> partitions = new LinkedHashMap<>();
    private final Map<ReplicationRisk, List<TopicPartition>> risks = new LinkedHashMap<>();

    /// @param text follows "2 partitions have"
    /// @param nextStep a sentence that follows the names of the partitions; empty if `text` has it
    /// @param cause the node whose problem explains it
    private record Condition(
            ProblemKind kind, String text, String nextStep, @Nullable Integer cause) {}

    public void add(ProblemKind kind, @Nullable Integer node, String message) {
        if (node != null && OUTAGES.contains(kind)) {
            outages.putIfAbsent(node, problems.size());
        }
        problems.add(new Problem(kind.severity, kind.id(), message, node, null, null, null));
    }

    public void addNoController() {
        hasController = false;
        add(NO_CONTROLLER, null, NO_CONTROLLER_MESSAGE);
    }

    public void addFenced(int node) {
        add(
                NODE_FENCED,
                node,
                "Node %s is offline: start it, or check its log and its network.".formatted(node));
    }

    public void addSharedAddress(String listener, String address, List<Integer> nodes) {
        add(
                ProblemKind.ADDRESS_SHARED,
                null,
                "Nodes %s all advertise %s://%s, so clients reach only the partitions of one of them: give each its own address in advertised.listeners."
                        .formatted(
                                NameLists.abbreviate(nodes.stream().map(String::valueOf).toList()),
                                listener,
                                address));
    }

    public void addOffline(TopicPartition partition) {
        addPartition(
                OFFLINE_PARTITIONS,
                "no leader and cannot be written or read",
                "Start the nodes with the replicas, which 'moldau topics describe' lists. If a partition stays offline when all its nodes and disks are online, stop any node that has lost its log and run 'moldau partitions elect TOPIC --unclean', which may lose records",
                partition);
    }

    /// Adds an offline partition whose replicas may all have lost records.
    public void addAwaitingReplicas(TopicPartition partition) {
        addPartition(
                OFFLINE_PARTITIONS,
                "no leader until more replicas have compared their logs",
                "Start the nodes with the replicas, which 'moldau topics describe' lists. If one cannot return, run 'moldau partitions elect TOPIC --unclean', which elects the best of the others and loses what only that one has",
                partition);
    }

    /// Adds an offline partition whose last in-sync replica has started without its log.
    public void addMissingLog(TopicPartition partition) {
        addPartition(
                OFFLINE_PARTITIONS,
                "no leader, because the log is missing on a node that had the latest records",
                "The node has logged 'log is missing'. Stop it, mount its disk or put the directory back, and start it. If the log is lost for good, run 'moldau partitions elect TOPIC --unclean', which continues without its records",
                partition);
    }

    /// Adds an offline partition that no node can lead without an unclean election.
    public void addWithoutEligibleReplica(TopicPartition partition) {
        addPartition(
                OFFLINE_PARTITIONS,
                "no leader, because no replica is known to have the records",
                "Stop any node that has lost its log, and run 'moldau partitions elect TOPIC --unclean', which may lose records",
                partition);
    }

    /// Adds a partition whose leader was elected although no replica was known to be complete.
    public void addPossibleLoss(TopicPartition partition, long firstOffset) {
        firstLostOffsets.put(partition, firstOffset);
        addPartition(
                ProblemKind.RECORDS_MAY_BE_LOST,
                "had an election that may have lost acknowledged records",
                "Compare them with what the producers have sent. 'moldau strays export TOPIC' prints the lost records that a replica still had",
                partition);
    }

    /// Call this after the problems of the nodes have been added.
    public void addUnderReplicated(
            TopicPartition partition, List<Integer> replicas, List<Integer> isr, int minIsr) {
        var missing = replicas.stream().filter(node -> !isr.contains(node)).toList();
        if (isr.size() < minIsr) {
            addPartition(
                    UNDER_MIN_ISR,
                    "too few in-sync replicas for acks=all",
                    "Such writes fail: start or repair the nodes with the other replicas",
                    partition);
        } else if (!missing.isEmpty() && outages.keySet().containsAll(missing)) {
            int node = Collections.min(missing);
            var condition =
                    new Condition(
                            UNDER_REPLICATED, "an out-of-sync replica on node " + node, "", node);
            partitions.computeIfAbsent(condition, _ -> new ArrayList<>()).add(partition);
        } else {
            addPartition(
                    UNDER_REPLICATED,
                    "an out-of-sync replica",
                    "If it does not catch up, find its node with 'moldau topics describe'",
                    partition);
        }
    }

    /// Adds a partition that would not survive the loss of a node. Call this only in a cluster with
    /// [ReplicationRisk#BROKERS_MIN] brokers, because a smaller one has no remedy.
    public void checkReplicas(TopicPartition partition, int replicas, int minIsr) {
        ReplicationRisk.of(replicas, minIsr)
                .ifPresent(
                        risk -> risks.computeIfAbsent(risk, _ -> new ArrayList<>()).add(partition));
    }

    /// Call this after the partitions have been added. The moves are read only if one has a
    /// problem.
    public void checkRestores(Supplier<List<BalancerStatus.Blocked>> blockedMoves) {
        // The balancer runs on the controller.
        if (partitions.isEmpty() || !hasController) {
            return;
        }
        for (var move : blockedMoves.get()) {
            if (move.reason() == MoveReason.RESTORE) {
                addPartition(
                        RESTORE_BLOCKED,
                        "a replica that cannot be restored: " + move.cause(),
                        "Run 'moldau balance status'",
                        new TopicPartition(move.topic(), move.partition()));
            }
        }
    }

    private void addPartition(
            ProblemKind kind, String text, String nextStep, TopicPartition partition) {
        partitions
                .computeIfAbsent(new Condition(kind, text, nextStep, null), _ -> new ArrayList<>())
                .add(partition);
    }

    /// @param reason a sentence
    public void addUnresponsive(int node, String reason) {
        add(
                ProblemKind.NODE_UNAVAILABLE,
                node,
                reason + " If that lasts, check its log, its load and the network to it.");
    }

    public void checkDisk(int node, Disk disk) {
        var free = UnitFormat.size(Math.max(0, disk.freeBytes()));
        var left = "Node %s has %s left on %s".formatted(node, free, disk.directory());
        if (!disk.online()) {
            add(
                    DISK_FAILED,
                    node,
                    "Node %s: %s%s"
                            .formatted(node, withoutPeriod(disk.problem()), ending(REPLACE_DISK)));
        } else if (disk.full()) {
            add(DISK_FULL, node, left + ", so produce requests are rejected: " + FREE_SPACE);
        } else if (disk.freeBytes() < DISK_FREE_FACTOR * disk.minFreeBytes()) {
            add(DISK_FILLING, node, left + ": " + FREE_SPACE);
        }
    }

    public void addCorrupt(int node, TopicPartition partition) {
        addPartition(
                ProblemKind.LOG_CORRUPT,
                "corrupt records on node " + node,
                "Check its disk. Unless another replica repairs them, restore the topic from a backup, or delete their segment with 'moldau topics trim'; the node's log names it. Followers and moves wait at these records, unless you accept their loss with unclean.leader.election.enable=true on the topic",
                partition);
    }

    public void checkCertificate(int node, @Nullable Long daysLeft) {
        if (daysLeft == null || daysLeft >= CERTIFICATE_DAYS_MIN) {
            return;
        }
        var left = daysLeft == 1 ? "1 day" : daysLeft + " days";
        var message =
                "A certificate of node %s %s: find it with 'moldau cluster info', and renew it."
                        .formatted(node, daysLeft < 0 ? "has expired" : "expires in " + left);
        var severity = daysLeft < 0 ? Severity.CRITICAL : CERTIFICATE_EXPIRING.severity;
        problems.add(
                new Problem(severity, CERTIFICATE_EXPIRING.id(), message, node, null, null, null));
    }

    public void addOverloaded(int node, String cause) {
        add(
                ProblemKind.OVERLOADED,
                node,
                "Node %s is overloaded: %s. Run 'moldau top' to find the clients that cause it."
                        .formatted(node, cause));
    }

    /// @param busy a fraction; null if it is unknown
    public void checkLoad(int node, @Nullable Double busy) {
        if (busy != null && busy > BUSY_MAX) {
            add(
                    NODE_BUSY,
                    node,
                    "Node %s is busy, with little idle time: find the heaviest clients with 'moldau top', or add CPUs or nodes."
                            .formatted(node));
        }
    }

    /// @param limit completes "uses 85% of"
    /// @param causes sentences, each after a space
    public void addNodeNearLimit(
            int node, double fraction, String limit, String causes, String remedy) {
        add(
                NODE_NEAR_LIMIT,
                node,
                "Node %s uses %s%% of %s.%s %s"
                        .formatted(node, Math.round(100 * fraction), limit, causes, remedy));
    }

    /// @param usage a sentence
    /// @param causes sentences, each after a space
    public void addNearLimit(String usage, String causes) {
        add(
                ProblemKind.CLUSTER_NEAR_LIMIT,
                null,
                usage
                        + causes
                        + " New state is rejected at the limit: delete what is unused, or raise the limit.");
    }

    public void addBrokerWithoutStore(int node) {
        add(
                ProblemKind.STORE_MISSING,
                node,
                "Node %s has no remote.storage.url, so it can neither upload nor read the remote records of the tiered partitions that it leads: set it and restart the node."
                        .formatted(node));
    }

    /// @param activity completes the sentence "failed to"
    /// @param affected empty if the work is for the whole node
    public void addStoreFailure(
            ProblemKind kind,
            int node,
            String activity,
            String reason,
            List<TopicPartition> affected) {
        // The reasons of the other kinds include their next step.
        var nextStep =
                kind == ProblemKind.STORE_FAILING || kind == ProblemKind.REMOTE_UNREADABLE
                        ? "Test the store by running 'moldau check' with the node's options"
                        : "";
        if (affected.isEmpty()) {
            add(
                    kind,
                    node,
                    "Node %s failed to %s: %s%s"
                            .formatted(node, activity, reason, ending(nextStep)));
        }
        var text = "a leader, node %s, that failed to %s: %s".formatted(node, activity, reason);
        affected.forEach(partition -> addPartition(kind, text, nextStep, partition));
    }

    public void addUploadsBehind(TopicPartition partition) {
        addPartition(
                ProblemKind.UPLOADS_BEHIND,
                "an upload lag that has not fallen for %s, so the local disks fill"
                        .formatted(UnitFormat.duration(UPLOADS_BEHIND_MS_MAX)),
                "Run 'moldau topics explain'",
                partition);
    }

    public void addAdopting(TopicPartition partition) {
        addPartition(
                ProblemKind.REMOTE_UNREADABLE,
                "not been compared with the object store since 'moldau recover', so remote records cannot be read yet",
                "Check that the leader can reach the store",
                partition);
    }

    public void checkLink(LinkSummary link) {
        var pair = link.pair();
        if (pair != null && !pair.problems().isEmpty()) {
            add(
                    pair.role().equals("fenced")
                            ? ProblemKind.CLUSTER_FENCED
                            : ProblemKind.STANDBY_FAILING,
                    null,
                    "Pair %s: %s %s %s"
                            .formatted(
                                    link.name(),
                                    String.join(" ", pair.problems()),
                                    pair.nextStep(),
                                    pair.nextCommand()));
        }
        if (link.problem() != null) {
            add(
                    LINK_FAILING,
                    null,
                    "Link %s: %s%s"
                            .formatted(
                                    link.name(),
                                    withoutPeriod(link.problem()),
                                    ending("Run 'moldau link status %s'".formatted(link.name()))));
        }
    }

    /// The lag of a group without members is expected.
    public void checkGroups(List<GroupSummary> groups) {
        groups.stream()
                .filter(group -> group.members() != null && group.members() > 0)
                .filter(group -> group.lagSeconds() != null && group.lagSeconds() > LAG_SECONDS_MAX)
                .sorted(Comparator.comparing(GroupSummary::lagSeconds).reversed())
                .limit(GROUPS_MAX)
                .forEach(group -> problems.add(describeLag(group)));
    }

    private static Problem describeLag(GroupSummary group) {
        var lag = UnitFormat.duration(Math.round(group.lagSeconds()) * 1000);
        var message =
                "Group %s is %s behind: find the cause with 'moldau groups explain'."
                        .formatted(group.id(), lag);
        return new Problem(
                GROUP_LAGGING.severity, GROUP_LAGGING.id(), message, null, null, group.id(), null);
    }

    /// Returns the problems, the most severe first.
    ///
    /// @param visible selects the partitions that a message may name
    public List<Problem> build(UnaryOperator<List<TopicPartition>> visible) {
        var all = new ArrayList<>(problems);
        partitions.forEach((condition, affected) -> {
            all.add(describe(condition, affected, visible.apply(affected)));
            if (condition.cause() != null) {
                int index = outages.get(condition.cause());
                all.set(index, withConsequence(all.get(index), affected));
            }
        });
        risks.entrySet().stream()
                .map(each ->
                        describe(each.getKey(), each.getValue(), visible.apply(each.getValue())))
                .sorted(Comparator.comparing(Problem::message))
                .forEach(all::add);
        all.sort(
                Comparator.comparing(Problem::severity)
                        .thenComparing(problem -> ProblemKind.of(problem).orElseThrow()));
        return all;
    }

    private static Problem withConsequence(Problem cause, List<TopicPartition> affected) {
        var message =
                "%s Meanwhile, %s fewer in-sync replicas."
                        .formatted(cause.message(), subjectOf(affected));
        return new Problem(
                cause.severity(),
                cause.kind(),
                message,
                cause.node(),
                cause.topic(),
                cause.group(),
                cause.partitions());
    }

    /// Counts internal partitions apart, because the other views omit them.
    private static String subjectOf(List<TopicPartition> affected) {
        long internal = affected.stream().filter(each -> Topic.isInternal(each.topic())).count();
        long others = affected.size() - internal;
        var counted =
                others == 0
                        ? internal + " internal"
                        : others
                                + (internal == 0
                                        ? ""
                                        : " ordinary and %s internal".formatted(internal));
        return counted + (affected.size() == 1 ? " partition has" : " partitions have");
    }

    private static String withoutPeriod(@Nullable String sentence) {
        return String.valueOf(sentence).replaceFirst("\\.$", "");
    }

    private static String ending(String nextStep) {
        return nextStep.isEmpty() ? "." : ". " + nextStep + ".";
    }

    private static Problem describe(
            ReplicationRisk risk, List<TopicPartition> affected, List<TopicPartition> visible) {
        int count = (int) affected.stream().map(TopicPartition::topic).distinct().count();
        var names = visible.stream().map(TopicPartition::topic).distinct().toList();
        var kind = ProblemKind.TOPICS_AT_RISK;
        return new Problem(
                kind.severity,
                kind.id(),
                risk.describe(count, names),
                null,
                names.size() == 1 ? names.getFirst() : null,
                null,
                affected.size());
    }

    private Problem describe(
            Condition condition, List<TopicPartition> affected, List<TopicPartition> visible) {
        Function<TopicPartition, String> nameOf =
                condition.kind() == ProblemKind.RECORDS_MAY_BE_LOST
                        ? each -> each + " from offset " + firstLostOffsets.get(each)
                        : TopicPartition::toString;
        var order =
                Comparator.comparing((TopicPartition each) -> Topic.isInternal(each.topic()))
                        .thenComparing(TopicPartition::topic)
                        .thenComparingInt(TopicPartition::partition);
        var names = visible.stream().sorted(order).map(nameOf).toList();
        var subject = subjectOf(affected) + " ";
        var end = names.isEmpty() ? "" : " (%s)".formatted(NameLists.abbreviate(names));
        var topics = visible.stream().map(TopicPartition::topic).distinct().toList();
        var topic = topics.size() == 1 ? topics.getFirst() : null;
        var kind = condition.kind();
        return new Problem(
                kind.severity,
                kind.id(),
                subject + condition.text() + end + ending(condition.nextStep()),
                condition.cause(),
                topic,
                null,
                affected.size());
    }
}
