package io.moldau.broker.replication.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.proto.replication.Accepted;
import io.moldau.proto.replication.LeaderFrame;
import io.moldau.proto.replication.LeaderHeader;
import io.moldau.proto.replication.Update;
import io.moldau.testing.Allocations;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FramesTest {
    private static final LeaderHeader HEADER =
            LeaderHeader.newBuilder()
                    .addUpdates(update(1, 5))
                    .addUpdates(
                            update(2, 0).toBuilder()
                                    .setAccepted(Accepted.newBuilder().setFromOffset(9)))
                    .addUpdates(update(3, 7))
                    .build();

    private static Update update(int handle, int bytes) {
        return Update.newBuilder()
                .setHandle(handle)
                .setRecordsBytes(bytes)
                .setHighWatermark(40)
                .build();
    }

    @Test
    void carriesUpdatesAndRecords() throws IOException {
        var frame = IncomingFrame.decode(encode(HEADER, "abcde", "ABCDEFG"));

        assertThat(frame.updates()).isEqualTo(HEADER.getUpdatesList());
        assertThat(text(frame.records(0, 5))).isEqualTo("abcde");
        assertThat(text(frame.records(5, 7))).isEqualTo("ABCDEFG");
    }

    @Test
    void matchesTheProtobufEncoding() throws IOException {
        var read = LeaderFrame.parseFrom(encode(HEADER, "abcde", "ABCDEFG").nioBuffer());

        assertThat(read.getHeader()).isEqualTo(HEADER);
        assertThat(read.getRecords().toStringUtf8()).isEqualTo("abcdeABCDEFG");
    }

    @Test
    void carriesUpdatesWithoutRecords() throws IOException {
        var header = LeaderHeader.newBuilder().addUpdates(update(1, 0)).build();

        var frame = IncomingFrame.decode(encode(header));

        assertThat(frame.updates()).isEqualTo(header.getUpdatesList());
        assertThat(frame.recordsBytes()).isZero();
    }

    @Test
    void anEmptyFrameHasNoUpdates() throws IOException {
        assertThat(IncomingFrame.decode(Unpooled.EMPTY_BUFFER).updates()).isEmpty();
    }

    @Test
    void returnsRecordsWithoutCopying() throws IOException {
        var received = encode(HEADER, "abcde", "ABCDEFG");
        var records = IncomingFrame.decode(received).records(5, 7);

        received.setByte(received.writerIndex() - 1, '!');

        assertThat(text(records)).isEqualTo("ABCDEF!");
    }

    @Test
    void decodesADirectBufferWithoutCopyingItToTheHeap() throws IOException {
        int recordsBytes = 1 << 20;
        var header = LeaderHeader.newBuilder().addUpdates(update(1, recordsBytes)).build();
        var received = Unpooled.directBuffer().writeBytes(encode(header, "a".repeat(recordsBytes)));
        IncomingFrame.decode(received.retainedDuplicate()).close(); // Loads the classes.
        long before = Allocations.ofThisThread();

        IncomingFrame.decode(received).close();

        assertThat(Allocations.ofThisThread() - before).isLessThan(recordsBytes / 10);
    }

    @Test
    void retainsTheReceiveBufferUntilClosed() throws IOException {
        var received = encode(HEADER, "abcde", "ABCDEFG");
        var frame = IncomingFrame.decode(received);
        int referencesBefore = received.refCnt();

        frame.close();

        assertThat(referencesBefore).isOne();
        assertThat(received.refCnt()).isZero();
    }

    @Test
    void rejectsAndReleasesTruncatedFrames() {
        var whole = encode(HEADER, "abcde", "ABCDEFG");

        for (int length = 1; length < whole.readableBytes(); length++) {
            var truncated = whole.copy(0, length);
            assertThatThrownBy(() -> IncomingFrame.decode(truncated))
                    .isInstanceOf(IOException.class);
            assertThat(truncated.refCnt()).isZero();
        }
    }

    @Test
    void rejectsUpdatesThatDoNotMatchTheRecords() {
        assertThatThrownBy(() -> IncomingFrame.decode(encode(HEADER, "abcde")))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("has updates for 12");
    }

    private static ByteBuf encode(LeaderHeader header, String... records) {
        var buffers = Stream.of(records).map(text -> Unpooled.copiedBuffer(text, UTF_8)).toList();
        var bytes = Unpooled.buffer();
        for (var part :
                new OutgoingFrame(header, buffers, String.join("", records).length()).encode()) {
            bytes.writeBytes(part);
            part.release();
        }
        return bytes;
    }

    private static String text(ByteBuffer bytes) {
        return UTF_8.decode(bytes).toString();
    }
}
