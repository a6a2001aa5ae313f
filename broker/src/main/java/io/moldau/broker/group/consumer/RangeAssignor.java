package io.moldau.broker.group.consumer;

import io.moldau.metadata.PartitionId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/// Splits each topic into contiguous partition ranges, one for each subscribed member. Topics with
/// the same partition count and the same subscribers are therefore co-partitioned, as joins
/// require.
///
/// Members keep their order and new members are appended, so partitions move only as far as the new
/// range sizes require.
final class RangeAssignor implements Assignor {

    @Override
    public Map<String, Set<PartitionId>> assign(
            List<Subscriber> subscribers, Map<Uuid, Integer> partitionCounts, Racks racks) {
        var ranks = new HashMap<Uuid, TreeMap<Integer, String>>();
        var firsts = new HashMap<String, Integer>();
        var shares = new HashMap<String, Set<PartitionId>>();
        for (var member : subscribers) {
            shares.put(member.memberId(), new HashSet<>());
            for (var partition : member.present()) {
                int index = partition.partition();
                firsts.merge(member.memberId(), index, Math::min);
                ranks.computeIfAbsent(partition.topicId(), _ -> new TreeMap<>())
                        .put(index, member.memberId());
            }
        }
        var inOrder = new ArrayList<>(subscribers);
        inOrder.sort(
                Comparator.comparingInt((Subscriber member) ->
                                firsts.getOrDefault(member.memberId(), Integer.MAX_VALUE))
                        .thenComparing(Subscriber::memberId));
        readers(inOrder)
                .forEach((topic, readers) -> {
                    var present = ranks.getOrDefault(topic, new TreeMap<>()).values();
                    int count = partitionCounts.get(topic);
                    cut(topic, count, ranked(readers, present, count), shares);
                });
        return shares;
    }

    /// Returns the subscribers of each topic, in order. Usually all topics have the same
    /// subscribers.
    private static Map<Uuid, Set<String>> readers(List<Subscriber> inOrder) {
        var readers = new HashMap<Uuid, Set<String>>();
        if (UniformAssignor.areAlike(inOrder)) {
            var all = new LinkedHashSet<String>();
            inOrder.forEach(member -> all.add(member.memberId()));
            inOrder.stream()
                    .limit(1)
                    .forEach(member -> member.topics().forEach(topic -> readers.put(topic, all)));
            return readers;
        }
        for (var member : inOrder) {
            for (var topic : member.topics()) {
                readers.computeIfAbsent(topic, _ -> new LinkedHashSet<>()).add(member.memberId());
            }
        }
        return readers;
    }

    /// Selects at most one member per partition. Members that already have partitions of the topic
    /// come first, in partition order.
    private static List<String> ranked(Set<String> readers, Iterable<String> present, int count) {
        var ranked = new LinkedHashSet<String>();
        for (var memberId : present) {
            if (readers.contains(memberId)) {
                ranked.add(memberId);
            }
        }
        for (var memberId : readers) {
            if (ranked.size() >= count) {
                break;
            }
            ranked.add(memberId);
        }
        return List.copyOf(ranked);
    }

    private static void cut(
            Uuid topic, int count, List<String> readers, Map<String, Set<PartitionId>> shares) {
        if (count == 0) {
            return;
        }
        int least = count / readers.size();
        int withOneMore = count % readers.size();
        int next = 0;
        for (int i = 0; i < readers.size() && next < count; i++) {
            int end = next + least + (i < withOneMore ? 1 : 0);
            var share = shares.get(readers.get(i));
            while (next < end) {
                share.add(new PartitionId(topic, next++));
            }
        }
    }
}
