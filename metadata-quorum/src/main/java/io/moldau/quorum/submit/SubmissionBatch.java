package io.moldau.quorum.submit;

import com.google.protobuf.CodedOutputStream;
import io.moldau.metadata.SubmittedCommand;
import io.moldau.metadata.codec.RoleCodec;
import io.moldau.proto.metadata.CommandBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;

/// The commands that one submitter sends together, and the state of their delivery.
///
/// ```
/// batch: submitter 8 | sequence 8 | CommandBatch
/// entry: 0 8 | committed 8 | (length 4 | batch) *
/// ```
///
/// The submitter id and sequence number let every node detect a duplicate batch, see
/// [AppliedBatches]. Batches that reach the leader together share a log entry, see
/// [BatchingAppender]. Each entry records the commit index at the time it was written, for
/// `RaftLogTail`. In the older format an entry is a single batch.
public final class SubmissionBatch implements Message {
    public static final int HEADER_BYTES = 16;

    /// The size of the length field before each batch of an entry.
    static final int LENGTH_BYTES = 4;

    /// An invalid submitter id. It marks an entry that is not a single batch in the older format.
    static final long NO_SUBMITTER = 0;

    private final long submitter;
    private final long sequence;
    private final List<Submission> submissions;
    private volatile ByteString content;

    // Guarded by the submitter's lock.
    private boolean sent;
    private boolean inFlight;
    private boolean abandoned;
    private long sentNanos;
    private volatile @Nullable CompletableFuture<Long> response;

    public SubmissionBatch(long submitter, long sequence, List<Submission> submissions) {
        this.submitter = submitter;
        this.sequence = sequence;
        this.submissions = submissions;
        var batch = CommandBatch.newBuilder();
        for (var submission : submissions) {
            if (submission.encoded() != null) {
                batch.addCommands(submission.encoded());
            }
        }
        this.content = content(batch.build());
    }

    private ByteString content(CommandBatch commands) {
        var bytes = ByteBuffer.allocate(HEADER_BYTES + commands.getSerializedSize());
        bytes.putLong(submitter).putLong(sequence);
        try {
            commands.writeTo(
                    CodedOutputStream.newInstance(bytes.array(), HEADER_BYTES, bytes.remaining()));
        } catch (IOException impossible) {
            throw new UncheckedIOException("a batch exceeds its calculated size", impossible);
        }
        return UnsafeByteOperations.unsafeWrap(bytes.array());
    }

    @Override
    public ByteString getContent() {
        return content;
    }

    long sequence() {
        return sequence;
    }

    public List<Submission> submissions() {
        return submissions;
    }

    /// A batch has only urgent submissions or none.
    boolean isUrgent() {
        return !submissions.isEmpty() && submissions.getFirst().isUrgent();
    }

    boolean isSent() {
        return sent;
    }

    void markSent(long nanos) {
        sent = true;
        inFlight = true;
        sentNanos = nanos;
        response = null;
    }

    /// Marks the batch for resending.
    void markUnsent() {
        sent = false;
    }

    boolean isInFlight() {
        return inFlight;
    }

    /// Marks the batch as no longer in flight: it was applied, or its outcome is unknown.
    void clearInFlight() {
        inFlight = false;
    }

    long sentNanos() {
        return sentNanos;
    }

    /// Sets the future of the latest append attempt.
    void setResponse(CompletableFuture<Long> future) {
        response = future;
    }

    @SuppressWarnings("ReferenceEquality")
    boolean isCurrentResponse(CompletableFuture<Long> future) {
        return response == future;
    }

    /// Completes the future of the latest append attempt, whose response is no longer needed.
    void completeResponse(long index) {
        var pending = response;
        if (pending != null) {
            pending.complete(index);
        }
    }

    void failResponse(RuntimeException reason) {
        var pending = response;
        if (pending != null) {
            pending.completeExceptionally(reason);
        }
    }

    boolean isAbandoned() {
        return abandoned;
    }

    /// Removes the commands after their submissions have timed out. The empty batch is still sent,
    /// because its sequence number must be applied before the next one can be.
    void abandon() {
        abandoned = true;
        content = content(CommandBatch.getDefaultInstance());
    }

    /// Returns true if the batch still has its commands although they have timed out.
    boolean isOverdue(long nowNanos) {
        return !abandoned && submissions.getFirst().deadlineNanos() - nowNanos <= 0;
    }

    void fail(RuntimeException reason) {
        submissions.forEach(submission -> submission.fail(reason));
    }

    /// A batch as it is stored in a log entry.
    ///
    /// @param body the encoded commands
    public record Part(long submitter, long sequence, ByteString body) {
        private static Part of(ByteString batch) {
            return new Part(
                    submitterOf(batch),
                    read(batch, Long.BYTES, Long.BYTES),
                    batch.substring(HEADER_BYTES));
        }

        public List<SubmittedCommand> commands() {
            return decode(body);
        }
    }

    static long submitterOf(ByteString batch) {
        return read(batch, 0, Long.BYTES);
    }

    /// Reads a big-endian number of `length` bytes.
    private static long read(ByteString bytes, int position, int length) {
        long value = 0;
        for (int i = position; i < position + length; i++) {
            value = value << Byte.SIZE | Byte.toUnsignedInt(bytes.byteAt(i));
        }
        return value;
    }

    /// Returns the batches of a log entry in order.
    public static List<Part> parts(ByteString entry) {
        if (submitterOf(entry) != NO_SUBMITTER) {
            return List.of(Part.of(entry));
        }
        var parts = new ArrayList<Part>();
        for (int position = HEADER_BYTES; position < entry.size(); ) {
            int start = position + LENGTH_BYTES;
            position = start + (int) read(entry, position, LENGTH_BYTES);
            parts.add(Part.of(entry.substring(start, position)));
        }
        return parts;
    }

    /// Returns the commit index at the time the entry was written, or -1 if the entry has none.
    public static long commitIndexOf(ByteString entry) {
        var bytes = entry.asReadOnlyByteBuffer();
        return bytes.remaining() >= HEADER_BYTES && bytes.getLong() == NO_SUBMITTER
                ? bytes.getLong()
                : -1;
    }

    /// Encodes a log entry that contains these batches. The list may be empty.
    public static ByteString entry(long committed, List<ByteString> batches) {
        int size = HEADER_BYTES;
        for (var batch : batches) {
            size += LENGTH_BYTES + batch.size();
        }
        var entry = ByteBuffer.allocate(size).putLong(NO_SUBMITTER).putLong(committed);
        for (var batch : batches) {
            batch.copyTo(entry.putInt(batch.size()));
        }
        return UnsafeByteOperations.unsafeWrap(entry.array());
    }

    /// Loads the Protobuf message classes.
    public static void warmUp() {
        var content = new SubmissionBatch(1, 1, List.of()).getContent();
        parts(entry(0, List.of(content))).forEach(Part::commands);
    }

    private static List<SubmittedCommand> decode(ByteString body) {
        try {
            var in =
                    com.google.protobuf.UnsafeByteOperations.unsafeWrap(body.toByteArray())
                            .newCodedInput();
            in.enableAliasing(true); // Avoids copying the commands' bytes fields.
            var batch = CommandBatch.parseFrom(in);
            var commands = new ArrayList<SubmittedCommand>(batch.getCommandsCount());
            for (var command : batch.getCommandsList()) {
                commands.add(RoleCodec.decode(command));
            }
            return commands;
        } catch (IOException corrupt) {
            throw new UncheckedIOException("a metadata log entry cannot be decoded", corrupt);
        }
    }
}
