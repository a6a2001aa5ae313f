package io.moldau.broker.group;

import io.moldau.broker.coordinator.CoordinatorOwnership;
import io.moldau.broker.group.history.MovedPartitions;
import io.moldau.broker.group.history.RebalanceEvent;
import io.moldau.broker.group.history.RebalanceReason;
import io.moldau.metadata.MetadataCommand.RecordRebalance;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.RebalanceLog;
import io.moldau.proto.metadata.StoredRebalance;
import io.moldau.proto.metadata.StoredRebalanceReason;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/// Copies the rebalances of this node's groups to the metadata, where the next coordinator finds
/// them. No response waits for a copy, and a failed one is not repeated. Thread-safe.
@NullMarked
public final class StoredRebalances {
    /// Clients choose the lengths of their ids.
    private static final int ID_CHARS_MAX = 200;

    private final int nodeId;
    private final MetadataStore store;
    private final GroupCoordinator coordinator;

    /// @param node the coordinator at that time
    public record Entry(int node, RebalanceEvent event) {}

    public StoredRebalances(int nodeId, MetadataStore store, GroupCoordinator coordinator) {
        this.nodeId = nodeId;
        this.store = store;
        this.coordinator = coordinator;
    }

    /// Begins to copy new rebalances.
    public void start() {
        coordinator.onRebalance(this::save);
    }

    private void save(String groupId, RebalanceEvent event) {
        int epoch = coordinator.epochOf(groupId);
        if (epoch != CoordinatorOwnership.NOT_OWNED) {
            var _ = store.submit(new RecordRebalance(groupId, epoch, encode(event)));
        }
    }

    /// Returns the stored rebalances and those that only this node has, oldest first.
    public CompletableFuture<List<Entry>> of(String groupId) {
        return coordinator.rebalanceHistory(groupId).thenApply(local -> merge(groupId, local));
    }

    private List<Entry> merge(String groupId, List<RebalanceEvent> local) {
        var stored = new ArrayList<>(store.image().rebalances().of(groupId));
        var all = new ArrayList<Entry>();
        for (var event : local) {
            all.add(new Entry(nodeId, event));
            stored.removeIf(each -> each.getNode() == nodeId && each.getAtMs() == event.atMs());
        }
        stored.forEach(each -> all.add(new Entry(each.getNode(), decode(each))));
        all.sort(Comparator.comparingLong(entry -> entry.event().atMs()));
        return all.subList(
                Math.max(0, all.size() - RebalanceLog.ENTRIES_PER_GROUP_MAX), all.size());
    }

    private StoredRebalance encode(RebalanceEvent event) {
        var stored =
                StoredRebalance.newBuilder()
                        .setNode(nodeId)
                        .setAtMs(event.atMs())
                        .setEpoch(event.epoch())
                        .setMembers(event.memberCount())
                        .setPausedMs(event.pausedMs())
                        .setMovedTotal(event.moved().count())
                        .setOmittedReasons(event.omittedReasons());
        event.moved().names().forEach(name -> stored.addMoved(truncate(name, 2 * ID_CHARS_MAX)));
        for (var reason : event.reasons()) {
            stored.addReasons(
                    StoredRebalanceReason.newBuilder()
                            .setKind(reason.kind().name())
                            .setMemberId(truncate(reason.memberId(), ID_CHARS_MAX))
                            .setClientId(truncate(reason.clientId(), ID_CHARS_MAX))
                            .setText(reason.text()));
        }
        return stored.build();
    }

    private static String truncate(String text, int charsMax) {
        return text.length() <= charsMax ? text : text.substring(0, charsMax);
    }

    private static RebalanceEvent decode(StoredRebalance stored) {
        return new RebalanceEvent(
                stored.getAtMs(),
                stored.getEpoch(),
                stored.getMembers(),
                stored.getPausedMs(),
                new MovedPartitions(stored.getMovedTotal(), List.copyOf(stored.getMovedList())),
                stored.getReasonsList().stream().map(StoredRebalances::decode).toList(),
                stored.getOmittedReasons());
    }

    private static RebalanceReason decode(StoredRebalanceReason stored) {
        var kind =
                Arrays.stream(RebalanceReason.Kind.values())
                        .filter(each -> each.name().equals(stored.getKind()))
                        .findFirst()
                        .orElse(RebalanceReason.Kind.OTHER);
        return new RebalanceReason(
                kind, stored.getMemberId(), stored.getClientId(), stored.getText());
    }
}
