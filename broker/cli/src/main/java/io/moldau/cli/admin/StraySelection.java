package io.moldau.cli.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.admin.model.StrayModel.TopicStray;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.NullMarked;

/// Chooses among the copies of a topic's kept and saved records, so that each is printed once.
@NullMarked
final class StraySelection {
    /// A replica that was out of sync may have more records, but of an earlier leader.
    private static final Comparator<TopicStray> BY_COMPLETENESS =
            Comparator.comparingLong((TopicStray stray) ->
                            Objects.requireNonNull(stray.saved()).leaderEpoch())
                    .thenComparingLong(TopicStray::endOffset)
                    .thenComparingLong(stray -> -stray.firstOffset());

    private final List<TopicStray> copies;

    /// The copies that have offsets in common with another one. Only their lines are remembered.
    private final Set<TopicStray> overlapping = new HashSet<>();

    private final Set<UUID> printed = new HashSet<>();
    private int partition = -1;

    private StraySelection(List<TopicStray> copies) {
        this.copies = copies;
        for (int i = 0; i < copies.size(); i++) {
            var copy = copies.get(i);
            for (var later : copies.subList(i + 1, copies.size())) {
                if (later.partition() != copy.partition()
                        || later.firstOffset() >= copy.endOffset()) {
                    break;
                }
                if (copy.saved() != null || later.saved() != null) {
                    overlapping.addAll(List.of(copy, later));
                }
            }
        }
    }

    /// @param strays sorted by partition and first offset
    static StraySelection of(List<TopicStray> strays) {
        var best = new HashMap<List<Object>, TopicStray>();
        for (var stray : strays) {
            best.merge(
                    originOf(stray),
                    stray,
                    BinaryOperator.maxBy(
                            stray.saved() == null
                                    ? Comparator.comparingLong(TopicStray::endOffset)
                                    : BY_COMPLETENESS));
        }
        var selected = new ArrayList<TopicStray>();
        for (var stray : strays) {
            var chosen = best.getOrDefault(originOf(stray), stray);
            // A node has kept several copies from one offset only after several elections, so they
            // differ.
            if (stray.saved() == null ? chosen.node() == stray.node() : chosen.equals(stray)) {
                selected.add(stray);
            }
        }
        return new StraySelection(selected);
    }

    private static List<Object> originOf(TopicStray stray) {
        var saved = stray.saved();
        return saved == null
                ? List.of(stray.partition(), stray.firstOffset())
                : List.of(stray.partition(), saved.topicId(), saved.rewindId());
    }

    List<TopicStray> copies() {
        return copies;
    }

    /// Must be called for the [#copies()] in order. A line has the record's offset and timestamp.
    List<String> unprinted(TopicStray copy, List<String> lines) {
        if (copy.partition() != partition) {
            partition = copy.partition();
            printed.clear();
        }
        return overlapping.contains(copy)
                ? lines.stream()
                        .filter(line -> printed.add(UUID.nameUUIDFromBytes(line.getBytes(UTF_8))))
                        .toList()
                : lines;
    }
}
