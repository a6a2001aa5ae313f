package io.moldau.broker.http;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;

/// Collects the body of a response in pieces, which share one buffer.
@NullMarked
final class PieceOutput extends OutputStream {
    interface Sender {
        /// Returns when the socket has taken the piece.
        void send(ByteBuffer piece, boolean isLast) throws IOException;
    }

    private final ByteBuffer piece = ByteBuffer.allocate(HttpBody.Streamed.PIECE_BYTES);
    private final Sender sender;

    PieceOutput(Sender sender) {
        this.sender = sender;
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        for (int done = 0; done < length; ) {
            if (!piece.hasRemaining()) {
                sender.send(piece.flip().slice(), false);
                piece.clear();
            }
            int count = Math.min(length - done, piece.remaining());
            piece.put(bytes, offset + done, count);
            done += count;
        }
    }

    /// Sends the last piece.
    void end() throws IOException {
        sender.send(piece.flip().slice(), true);
    }
}
