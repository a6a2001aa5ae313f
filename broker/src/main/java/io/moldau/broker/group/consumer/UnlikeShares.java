package io.moldau.broker.group.consumer;

import io.moldau.broker.group.consumer.Assignor.Subscriber;
import io.moldau.metadata.PartitionId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/// Builds a uniform assignment for members with different subscriptions. Members keep their
/// partitions, and unassigned partitions go to the least loaded subscriber. Partitions then move
/// one at a time to a subscriber that has at least two fewer than their owner, until no such move
/// remains.
final class UnlikeShares {
    private static final Comparator<Share> BY_SIZE =
            Comparator.comparingInt(Share::size).thenComparing(share -> share.memberId);

    private final Map<Uuid, Integer> partitionCounts;
    private final Map<String, Share> shares = new LinkedHashMap<>();
    private final Map<Uuid, List<Share>> takers = new HashMap<>();
    private final Set<PartitionId> given = new HashSet<>();

    private static final class Share {
        final String memberId;
        final Map<Uuid, Set<PartitionId>> byTopic = new HashMap<>();
        int size;

        Share(String memberId) {
            this.memberId = memberId;
        }

        int size() {
            return size;
        }

        Set<PartitionId> of(Uuid topic) {
            return byTopic.getOrDefault(topic, Set.of());
        }

        void add(PartitionId partition) {
            byTopic.computeIfAbsent(partition.topicId(), _ -> new HashSet<>()).add(partition);
            size++;
        }

        void remove(PartitionId partition) {
            byTopic.get(partition.topicId()).remove(partition);
            size--;
        }
    }

    UnlikeShares(List<Subscriber> subscribers, Map<Uuid, Integer> partitionCounts) {
        this.partitionCounts = partitionCounts;
        for (var member : subscribers) {
            var share = new Share(member.memberId());
            shares.put(member.memberId(), share);
            member.topics()
                    .forEach(topic ->
                            takers.computeIfAbsent(topic, _ -> new ArrayList<>()).add(share));
            member.present().stream()
                    .filter(partition -> isWanted(partition, member) && given.add(partition))
                    .forEach(share::add);
        }
    }

    private boolean isWanted(PartitionId partition, Subscriber member) {
        return member.topics().contains(partition.topicId())
                && partition.partition() < partitionCounts.get(partition.topicId());
    }

    Map<String, Set<PartitionId>> assign() {
        // Topics with few subscribers are assigned first, because the other topics can compensate
        // for the imbalance.
        var topics = new ArrayList<>(takers.keySet());
        topics.sort(
                Comparator.comparingInt((Uuid topic) -> takers.get(topic).size())
                        .thenComparing(Comparator.naturalOrder()));
        topics.forEach(this::giveOut);
        boolean moved = true;
        while (moved) { // Terminates because each move reduces the imbalance.
            moved = false;
            for (var topic : topics) {
                moved |= level(topic);
            }
        }
        var assigned = new HashMap<String, Set<PartitionId>>();
        shares.forEach((memberId, share) -> {
            var all = new HashSet<PartitionId>();
            share.byTopic.values().forEach(all::addAll);
            assigned.put(memberId, all);
        });
        return assigned;
    }

    private void giveOut(Uuid topic) {
        var poorest = new PriorityQueue<>(BY_SIZE);
        poorest.addAll(takers.get(topic));
        for (int i = 0; i < partitionCounts.get(topic); i++) {
            var partition = new PartitionId(topic, i);
            if (given.add(partition)) {
                var share = poorest.remove();
                share.add(partition);
                poorest.add(share);
            }
        }
    }

    private boolean level(Uuid topic) {
        boolean moved = false;
        while (true) {
            var poorest = takers.get(topic).stream().min(BY_SIZE).orElseThrow();
            var richest =
                    takers.get(topic).stream()
                            .filter(share -> !share.of(topic).isEmpty())
                            .max(BY_SIZE);
            if (richest.isEmpty() || richest.get().size() - poorest.size() < 2) {
                return moved;
            }
            var partition =
                    richest.get().of(topic).stream().max(UniformAssignor.IN_ORDER).orElseThrow();
            richest.get().remove(partition);
            poorest.add(partition);
            moved = true;
        }
    }
}
