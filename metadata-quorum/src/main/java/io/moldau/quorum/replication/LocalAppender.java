package io.moldau.quorum.replication;

import io.moldau.quorum.common.QuorumUnavailableException;
import io.moldau.quorum.progress.RaftCallGate;
import io.moldau.quorum.submit.EntryAppender;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/// Appends to this node's Raft log while it is the leader. It calls Ratis directly, without a
/// thread switch.
public final class LocalAppender implements EntryAppender {
    /// A leader that has been stalled for this long accepts no further entries. Otherwise they
    /// would fill the queue of Ratis's log writer, which then blocks the appending thread.
    private static final long STALLED_MS_MAX = 5_000;

    private final RaftServer.Division division;
    private final RaftLink link;
    private final ClientId clientId = ClientId.randomId();
    private final Queue<Long> replied = new ConcurrentLinkedQueue<>();
    private final AtomicLong lastCallId = new AtomicLong();

    public LocalAppender(RaftServer.Division division, RaftLink link) {
        this.division = division;
        this.link = link;
    }

    @Override
    public CompletableFuture<Long> append(Message entry) {
        long callId = lastCallId.incrementAndGet();
        try {
            if (link.stalledMs() >= STALLED_MS_MAX) {
                throw new RaftCallGate.BlockedException();
            }
            var server = (RaftClientAsynchronousProtocol) division;
            return link.gate()
                    .callWithoutWaiting(
                            () -> server.submitClientRequestAsync(request(entry, callId)))
                    .whenComplete((_, _) -> replied.add(callId))
                    .thenApply(LocalAppender::index);
        } catch (IOException | RuntimeException failure) {
            replied.add(callId);
            return CompletableFuture.failedFuture(failure);
        }
    }

    private RaftClientRequest request(Message entry, long callId) {
        // Ratis keeps every response in its retry cache until it expires or the client acknowledges
        // it.
        var acknowledged = new ArrayList<Long>();
        for (var id = replied.poll(); id != null; id = replied.poll()) {
            acknowledged.add(id);
        }
        var member = division.getMemberId();
        return RaftClientRequest.newBuilder()
                .setClientId(clientId)
                .setServerId(member.getPeerId())
                .setGroupId(member.getGroupId())
                .setCallId(callId)
                .setRepliedCallIds(acknowledged)
                .setMessage(entry)
                .setType(RaftClientRequest.writeRequestType())
                .build();
    }

    private static long index(@Nullable RaftClientReply reply) {
        if (reply == null || !reply.isSuccess()) {
            var cause = reply == null ? null : reply.getException();
            throw new QuorumUnavailableException(
                    "this node is not the metadata quorum leader",
                    cause == null ? new IOException("no reason given") : cause);
        }
        return reply.getLogIndex();
    }
}
