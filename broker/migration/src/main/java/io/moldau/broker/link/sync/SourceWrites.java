package io.moldau.broker.link.sync;

import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.metadata.FeatureLevel;
import io.moldau.proto.link.BeginWrite;
import io.moldau.proto.link.EndWrite;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.link.PendingWrites;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// Records in the metadata which nodes may still send ACLs or offsets to the source.
///
/// The source cannot reject such a request of a deposed controller, which may be paused for any
/// time. A controller therefore announces each write in its role, and reports its end. Its
/// successor completes no cutover that the write could undo until then.
@NullMarked
final class SourceWrites {
    /// The source may apply a request after its timeout. The fences are checked for as long as
    /// Kafka keeps an idle connection by default.
    private static final long FENCE_CHECK_MS = 600_000;

    interface Write {
        void send() throws LinkException;
    }

    private SourceWrites() {}

    static PendingWrites pending(LinkContext link) {
        var current = link.link();
        return current == null ? PendingWrites.getDefaultInstance() : current.getPendingWrites();
    }

    /// Returns true if this node has begun a write, and not reported its end.
    static boolean hasOwn(LinkContext link) {
        return pending(link).getNodeIdsList().contains(link.nodeId());
    }

    /// A write that fails stays pending until [#abandon], because the client may still send it.
    ///
    /// @param fences the topics whose fence the write may change
    static void run(LinkContext link, List<String> fences, Write write) throws LinkException {
        if (!link.image().supports(FeatureLevel.PENDING_SOURCE_WRITES)) {
            write.send();
            return;
        }
        boolean hasFailedBefore = hasOwn(link);
        var begin = BeginWrite.newBuilder().setNodeId(link.nodeId()).addAllFences(fences);
        link.apply(LinkChange.newBuilder().setBeginWrite(begin));
        write.send();
        if (!hasFailedBefore) {
            link.apply(end(link.nodeId(), 0));
        }
    }

    /// Ends the write of a node that can no longer send it, but has no response either.
    static void abandon(LinkContext link, int nodeId) {
        link.submit(end(nodeId, link.clock().wallMs() + FENCE_CHECK_MS)).join();
    }

    private static LinkChange.Builder end(int nodeId, long checkUntilMs) {
        var end = EndWrite.newBuilder().setNodeId(nodeId).setCheckUntilMs(checkUntilMs);
        return LinkChange.newBuilder().setEndWrite(end);
    }
}
