package io.moldau.broker.group.consumer;

import io.moldau.metadata.PartitionId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Distributes partitions to members round-robin, so that each topic is spread across them. Members
/// in a rack with a replica of the partition are preferred while they are below their quota.
final class Dealer {
    private final Racks racks;

    /// The members that are below their quota, by rack.
    private final Map<String, Deque<Hand>> hands = new HashMap<>();

    /// The number of partitions that the members of each rack can still receive.
    private final Map<String, Integer> rooms = new HashMap<>();

    private record Hand(String rack, Set<PartitionId> share, int size) {}

    Dealer(Racks racks) {
        this.racks = racks;
    }

    /// @param share the member's assignment, to which partitions are added
    /// @param size the number of partitions that the member must end up with
    void seat(String memberId, Set<PartitionId> share, int size) {
        if (share.size() < size) {
            var hand = new Hand(racks.of(memberId), share, size);
            hands.computeIfAbsent(hand.rack(), _ -> new ArrayDeque<>()).add(hand);
            rooms.merge(hand.rack(), size - share.size(), Integer::sum);
        }
    }

    /// @param cards exactly as many partitions as the members can receive
    void deal(List<PartitionId> cards) {
        var left = new ArrayList<PartitionId>();
        for (var card : cards) {
            var rack =
                    racks.of(card).stream()
                            .filter(rooms::containsKey)
                            .max(
                                    Comparator.comparingInt((String near) -> rooms.get(near))
                                            .thenComparing(Comparator.naturalOrder()));
            rack.ifPresentOrElse(near -> give(card, near), () -> left.add(card));
        }
        var others = new ArrayDeque<>(rooms.keySet().stream().sorted().toList());
        for (var card : left) {
            var rack = others.remove();
            give(card, rack);
            if (rooms.containsKey(rack)) {
                others.add(rack);
            }
        }
    }

    private void give(PartitionId card, String rack) {
        var inRack = hands.get(rack);
        var hand = inRack.remove();
        hand.share().add(card);
        if (hand.share().size() < hand.size()) {
            inRack.add(hand);
        }
        rooms.merge(rack, -1, (room, less) -> room + less == 0 ? null : room + less);
    }
}
