package io.moldau.broker.group.consumer;

import io.moldau.metadata.PartitionId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/// Assigns each member the same number of partitions, within one, and moves as few partitions as
/// possible. A partition that moves preferably goes to a member in a rack with one of its replicas.
/// [UnlikeShares] handles groups whose members have different subscriptions.
final class UniformAssignor implements Assignor {
    static final Comparator<PartitionId> IN_ORDER =
            Comparator.comparingInt(PartitionId::partition).thenComparing(PartitionId::topicId);

    @Override
    public Map<String, Set<PartitionId>> assign(
            List<Subscriber> subscribers, Map<Uuid, Integer> partitionCounts, Racks racks) {
        if (subscribers.isEmpty()) {
            return Map.of();
        }
        return areAlike(subscribers)
                ? evenShares(subscribers, partitionCounts, racks)
                : new UnlikeShares(subscribers, partitionCounts).assign();
    }

    static boolean areAlike(List<Subscriber> subscribers) {
        return subscribers.stream()
                .allMatch(member -> member.topics().equals(subscribers.getFirst().topics()));
    }

    private static Map<String, Set<PartitionId>> evenShares(
            List<Subscriber> subscribers, Map<Uuid, Integer> partitionCounts, Racks racks) {
        var free = new HashSet<PartitionId>();
        for (var topic : subscribers.getFirst().topics()) {
            for (int i = 0; i < partitionCounts.get(topic); i++) {
                free.add(new PartitionId(topic, i));
            }
        }
        int least = free.size() / subscribers.size();
        int withOneMore = free.size() % subscribers.size();
        var shares = new HashMap<String, Set<PartitionId>>();
        for (var member : subscribers) {
            var present = member.present().stream().filter(free::contains).toList();
            // A member above the minimum keeps one extra partition while extras remain, because
            // giving that to another member would cost a move.
            boolean oneMore = present.size() > least && withOneMore > 0;
            withOneMore -= oneMore ? 1 : 0;
            int size = oneMore ? least + 1 : least;
            var kept =
                    present.size() <= size
                            ? present
                            : present.stream()
                                    .sorted(nearFirst(member.memberId(), racks))
                                    .limit(size)
                                    .toList();
            kept.forEach(free::remove);
            shares.put(member.memberId(), new HashSet<>(kept));
        }
        deal(free, subscribers, shares, least, withOneMore, racks);
        return shares;
    }

    /// A member above its quota keeps its rack-local partitions first.
    private static Comparator<PartitionId> nearFirst(String memberId, Racks racks) {
        return Comparator.comparing((PartitionId p) -> !racks.areNear(memberId, p))
                .thenComparing(IN_ORDER);
    }

    private static void deal(
            Set<PartitionId> free,
            List<Subscriber> subscribers,
            Map<String, Set<PartitionId>> shares,
            int least,
            int withOneMore,
            Racks racks) {
        var dealer = new Dealer(racks);
        int more = withOneMore;
        for (var member : subscribers) {
            var share = shares.get(member.memberId());
            if (share.size() <= least) {
                dealer.seat(member.memberId(), share, more > 0 ? least + 1 : least);
                more--;
            }
        }
        var cards = new ArrayList<>(free);
        cards.sort(Comparator.comparing(PartitionId::topicId).thenComparing(IN_ORDER));
        dealer.deal(cards);
    }
}
