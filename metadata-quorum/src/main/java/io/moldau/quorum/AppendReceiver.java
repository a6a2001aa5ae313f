package io.moldau.quorum;

import com.google.common.primitives.Longs;
import io.moldau.quorum.progress.RaftCallGate;
import io.moldau.quorum.ratis.RatisInternals;
import io.moldau.quorum.replication.QuorumStream;
import io.moldau.quorum.replication.QuorumStream.EntryState;
import io.moldau.quorum.replication.QuorumStream.MessageType;
import io.moldau.quorum.replication.RaftLink;
import io.moldau.quorum.submit.ForwardingAppender;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/// The follower's end of a [QuorumStream]: passes the entries of an `AppendPipeline` to Ratis, and
/// forwards this node's batches.
///
/// It runs on the event loop. The leader opens a stream only after this node has caught up, so an
/// append only goes to the log cache and the log writer and does not block. A rejection ends the
/// stream, and the leader continues with calls that may wait.
///
/// An observer writes and commits the entries of a frame with one append. If the leader allows it,
/// the observer only applies them, and writes them together with later ones.
final class AppendReceiver implements QuorumStream.Receiver, ForwardingAppender.Connection {
    /// What the leader's first message determines.
    private record Opened(
            RaftLink.Serving target,
            RaftPeerId leader,
            AppendEntriesRequestProto template,
            ForwardingAppender forwarder) {}

    private final RaftLink link;
    private final Consumer<ForwardingAppender> onForwarder;
    private final QuorumStream stream;

    // Confined to the event loop.
    private @Nullable Opened opened;
    private final List<LogEntryProto> received = new ArrayList<>();

    /// The number of received entries that were deferred at the end of earlier frames.
    private int deferredCount;

    private boolean mayDeferAll = true;
    private long committedIndex = RaftLog.INVALID_LOG_INDEX;

    /// The last entry that was passed to Ratis.
    private TermIndexProto last = TermIndexProto.getDefaultInstance();

    /// @param onForwarder receives the appender that forwards batches on this stream
    AppendReceiver(Executor loop, RaftLink link, Consumer<ForwardingAppender> onForwarder) {
        this.link = link;
        this.onForwarder = onForwarder;
        this.stream = new QuorumStream(loop, this);
    }

    QuorumStream stream() {
        return stream;
    }

    @Override
    public void onMessage(MessageType type, long number, ByteString body) throws IOException {
        var current = opened;
        if (current == null && type == MessageType.OPEN) {
            open(AppendEntriesRequestProto.parseFrom(body));
            // A leader of version 0.5.0 sends no heartbeat on the stream until it has received one.
            stream.send(MessageType.HEARTBEAT, 0);
            return;
        }
        if (current == null) {
            throw new IOException("unexpected first message " + type);
        }
        switch (type) {
            case ENTRY -> onEntry(parseEntry(body), EntryState.of(number));
            case COMMIT -> onCommit(current, number);
            case HEARTBEAT -> onHeartbeat(current);
            case FORWARD_FAILED -> current.forwarder().onFailed(number, body.toStringUtf8());
            case OPEN, SYNCED, FORWARD, FORWARD_URGENT ->
                    throw new IOException("unexpected message " + type);
        }
    }

    private void open(AppendEntriesRequestProto template) throws IOException {
        var header = template.getServerRequest();
        var target = link.servingFor(header);
        var leader = RaftPeerId.valueOf(header.getRequestorId());
        var forwarder = new ForwardingAppender(leader, _ -> this);
        opened = new Opened(target, leader, template, forwarder);
        last = template.getPreviousLog();
        onForwarder.accept(forwarder);
    }

    private static LogEntryProto parseEntry(ByteString body) throws IOException {
        var in = body.newCodedInput();
        in.enableAliasing(true); // Avoids copying the batches.
        return LogEntryProto.parser().parseFrom(in);
    }

    private void onEntry(LogEntryProto entry, EntryState state) {
        received.add(entry);
        mayDeferAll &= state == EntryState.DEFERRABLE;
        if (state != EntryState.UNCOMMITTED) {
            committedIndex = entry.getIndex();
        }
    }

    private void onHeartbeat(Opened current) throws IOException {
        var division = current.target().division();
        long term = current.template().getLeaderTerm();
        if (!link.gate()
                .callWithoutWaiting(() ->
                        RatisInternals.restartElectionTimer(division, current.leader(), term))) {
            throw new IOException("this node does not follow the sender");
        }

        stream.send(MessageType.HEARTBEAT, 0);
    }

    private void onCommit(Opened current, long index) throws IOException {
        if (!received.isEmpty() && received.getLast().getIndex() == committedIndex) {
            mayDeferAll = false;
        } else {
            append(current, request(current, index).build());
        }
    }

    @Override
    public void onFrameEnd() throws IOException {
        var current = opened;
        if (current == null || received.isEmpty()) {
            return;
        }
        if (mayDeferAll
                && current.target().division().getStateMachine()
                        instanceof QuorumStateMachine machine
                && machine.applyUnwritten(received.subList(deferredCount, received.size()))) {
            deferredCount = received.size();
        } else {
            writeReceived(current);
        }
    }

    private void writeReceived(Opened current) throws IOException {
        var append = request(current, committedIndex).addAllEntries(received).build();
        var newest = received.getLast();
        received.clear();
        deferredCount = 0;
        mayDeferAll = true;
        last =
                TermIndexProto.newBuilder()
                        .setTerm(newest.getTerm())
                        .setIndex(newest.getIndex())
                        .build();
        append(current, append);
    }

    private AppendEntriesRequestProto.Builder request(Opened current, long commitIndex) {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(current.template().getServerRequest())
                .setLeaderTerm(current.template().getLeaderTerm())
                .setPreviousLog(last)
                .setLeaderCommit(commitIndex);
    }

    private void append(Opened current, AppendEntriesRequestProto append) throws IOException {
        var target = current.target();
        if (target.info().isCandidate() || target.isNewTerm(append)) {
            throw new RaftCallGate.BlockedException();
        }
        var _ =
                link.gate()
                        .callWithoutWaiting(() -> target.appends().append(append))
                        .whenComplete((reply, failure) -> respond(target, append, reply, failure));
    }

    private void respond(
            RaftLink.Serving target,
            AppendEntriesRequestProto append,
            @Nullable AppendEntriesReplyProto reply,
            @Nullable Throwable failure) {
        if (reply == null || reply.getResult() != AppendResult.SUCCESS) {
            stream.close(Objects.toString(failure, "the append was rejected"));
        } else if (append.getEntriesCount() > 0) {
            boolean commits = append.getLeaderCommit() != RaftLog.INVALID_LOG_INDEX;
            var body = commits ? commitIndexOf(target) : ByteString.EMPTY;
            stream.send(MessageType.SYNCED, reply.getMatchIndex(), body);
        }
    }

    private static ByteString commitIndexOf(RaftLink.Serving target) {
        long index = target.division().getRaftLog().getLastCommittedIndex();
        return ByteString.copyFrom(Longs.toByteArray(index));
    }

    @Override
    public void onClosed(String reason) {
        if (opened != null) {
            opened.forwarder().end();
        }
    }

    @Override
    public void forward(long number, ByteString batch, boolean isUrgent) {
        stream.send(isUrgent ? MessageType.FORWARD_URGENT : MessageType.FORWARD, number, batch);
    }

    @Override
    public void close() {
        stream.close("the leader has changed");
    }
}
