package io.moldau.broker.link.switchover;

import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.common.Parts;
import io.moldau.broker.link.copy.SourceLogs;
import io.moldau.broker.link.peer.PeerClient;
import io.moldau.proto.link.CopyTransactionalIds;
import io.moldau.proto.link.HandoverRequest;
import io.moldau.proto.link.HandoverRequest.Step;
import io.moldau.proto.link.HandoverResponse;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.PairChange;
import io.moldau.proto.link.PeerRequest;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;

/// The standby's requests to the primary in one switchover. They block.
///
/// @param current the link with the switchover's cutover
@NullMarked
public record HandoverClient(LinkContext link, Link current, PeerClient primary) {
    /// Keeps a command below the size limit of the quorum.
    private static final int COMMAND_BYTES_MAX = 256 * 1024;

    private static final Step STEP = Step.getDefaultInstance();

    /// Unlike the admin client, this fails at once if the primary is unreachable.
    public void contact() throws LinkException {
        primary.call(link, PeerRequest.newBuilder());
    }

    /// Fails unless the primary could copy from this cluster.
    public void check() throws LinkException {
        call(request().setCheck(STEP));
    }

    /// Must be repeated until the response waits for nothing.
    public HandoverResponse stopWrites() throws LinkException {
        long remainingMs = current.getCutover().getDeadlineMs() - link.clock().wallMs();
        return call(request().setStopWritesMs(remainingMs));
    }

    /// Reads each log from a leader that has seen the freeze, so no record can follow its end.
    public SourceLogs readFinalLogs(Collection<TopicPartition> partitions) {
        return SourceLogs.read(
                primary.config(),
                partitions,
                leader -> {
                    try {
                        var confirm = request().setConfirmFreeze(STEP);
                        primary.askNode(
                                link, leader, PeerRequest.newBuilder().setHandover(confirm));
                    } catch (LinkException e) {
                        throw new IOException(e.getMessage(), e);
                    }
                });
    }

    /// Replaces this cluster's transactional IDs with those of the frozen primary.
    public void copyTransactionalIds() throws LinkException {
        var ids = call(request().setReadTransactionalIds(STEP)).getTransactionalIdsList();
        var parts = Parts.bySize(ids, id -> id.getSerializedSize(), COMMAND_BYTES_MAX);
        for (int i = 0; i < Math.max(1, parts.size()); i++) {
            var command =
                    CopyTransactionalIds.newBuilder()
                            .setReplacesAll(i == 0)
                            .addAllIds(parts.isEmpty() ? List.of() : parts.get(i));
            link.apply(current, PairChange.newBuilder().setCopyTransactionalIds(command));
        }
    }

    /// On return, this cluster is no longer the standby.
    public void handOver() throws LinkException {
        call(request().setHandOver(STEP));
    }

    /// On return, either this cluster's role has changed, or the primary can no longer hand over.
    public void cancel() throws LinkException {
        call(request().setCancel(STEP));
    }

    private HandoverRequest.Builder request() {
        return HandoverRequest.newBuilder().setId(current.getCutoverId());
    }

    private HandoverResponse call(HandoverRequest.Builder request) throws LinkException {
        return primary.call(link, PeerRequest.newBuilder().setHandover(request)).getHandover();
    }
}
