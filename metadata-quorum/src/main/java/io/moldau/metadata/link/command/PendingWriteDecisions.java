package io.moldau.metadata.link.command;

import io.moldau.proto.link.BeginWrite;
import io.moldau.proto.link.EndWrite;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.PendingWrites;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/// Maintains the `PendingWrites` of a link; see `link.proto`.
@NullMarked
final class PendingWriteDecisions {
    private PendingWriteDecisions() {}

    static Link.Builder begin(Link link, BeginWrite command) {
        var before = link.getPendingWrites();
        var nodeIds = new TreeSet<>(before.getNodeIdsList());
        nodeIds.add(command.getNodeId());
        var fences = new TreeSet<>(before.getFencesList());
        fences.addAll(command.getFencesList());
        return link.toBuilder()
                .setPendingWrites(
                        PendingWrites.newBuilder()
                                .addAllNodeIds(nodeIds)
                                .addAllFences(fences)
                                .setCheckUntilMs(before.getCheckUntilMs()));
    }

    static Link.Builder end(Link link, EndWrite command) {
        var before = link.getPendingWrites();
        var nodeIds = new TreeSet<>(before.getNodeIdsList());
        if (!nodeIds.remove(command.getNodeId())) {
            return link.toBuilder();
        }
        var after = before.toBuilder().clearNodeIds().addAllNodeIds(nodeIds);
        if (before.getFencesCount() > 0) {
            after.setCheckUntilMs(Math.max(before.getCheckUntilMs(), command.getCheckUntilMs()));
        }
        return nodeIds.isEmpty() && after.getCheckUntilMs() == 0
                ? link.toBuilder().clearPendingWrites()
                : link.toBuilder().setPendingWrites(after);
    }

    static Link.Builder onFencesChecked(Link link, long timeMs) {
        var pending = link.getPendingWrites();
        return pending.getNodeIdsCount() == 0 && timeMs >= pending.getCheckUntilMs()
                ? link.toBuilder().clearPendingWrites()
                : link.toBuilder();
    }
}
