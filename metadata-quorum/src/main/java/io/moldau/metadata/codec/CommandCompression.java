package io.moldau.metadata.codec;

import com.google.protobuf.ByteString;
import io.moldau.metadata.MetadataCommand;
import io.moldau.proto.metadata.Command;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.NullMarked;

/// Compresses the command of a group that exceeds an entry of the metadata log. The members of such
/// a group usually repeat similar topic names.
@NullMarked
public final class CommandCompression {
    /// Leaves space for the members' ids and hosts.
    private static final int COMMAND_BYTES_MAX =
            2 * MetadataCommand.GroupCommand.COMPRESSIBLE_BYTES_MAX;

    private CommandCompression() {}

    /// Returns `encoded` itself if it may not be compressed.
    public static Command compress(MetadataCommand command, Command encoded) {
        if (!(command instanceof MetadataCommand.GroupCommand)
                || encoded.getSerializedSize() > COMMAND_BYTES_MAX) {
            return encoded;
        }
        var bytes = ByteString.newOutput();
        try (var deflater = new Deflater(Deflater.BEST_SPEED);
                var out = new DeflaterOutputStream(bytes, deflater)) {
            encoded.writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Command.newBuilder().setDeflated(bytes.toByteString()).build();
    }

    /// @throws IllegalArgumentException if the compressed bytes are not a command
    static Command decompress(Command stored) {
        if (stored.getDeflated().isEmpty()) {
            return stored;
        }
        try (var in = new InflaterInputStream(stored.getDeflated().newInput())) {
            return Command.parseFrom(in);
        } catch (IOException e) {
            throw new IllegalArgumentException("a compressed metadata command is corrupt", e);
        }
    }
}
