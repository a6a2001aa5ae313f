package io.moldau.quorum.replication;

import io.moldau.proto.metadata.Command;
import io.moldau.quorum.submit.SubmissionBatch;
import java.io.IOException;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.WireFormat;
import org.jspecify.annotations.NullMarked;

/// Decides which log entries may reach an observer late: those with only barriers and the progress
/// of consumers. No node but the submitter acts on them. Any other node that needs them first
/// passes a barrier, or applies a later entry that makes it their coordinator or leader.
@NullMarked
final class PacedEntries {
    private PacedEntries() {}

    /// Reads only the kind of each command.
    static boolean isPaced(ByteString entry) {
        try {
            for (var part : SubmissionBatch.parts(entry)) {
                if (!hasOnlyPacedCommands(part.body())) {
                    return false;
                }
            }
            return true;
        } catch (IOException | IndexOutOfBoundsException _) {
            return false; // The state machine reports it.
        }
    }

    private static boolean hasOnlyPacedCommands(ByteString batch) throws IOException {
        var in = batch.newCodedInput();
        while (in.readTag() != 0) {
            int outerLimit = in.pushLimit(in.readRawVarint32());
            if (!isPaced(WireFormat.getTagFieldNumber(in.readTag()))) {
                return false;
            }
            in.skipRawBytes(in.getBytesUntilLimit());
            in.popLimit(outerLimit);
        }
        return true;
    }

    private static boolean isPaced(int kind) {
        return kind == Command.COMMIT_BLOCK_FIELD_NUMBER
                || kind == Command.COMMIT_OFFSETS_FIELD_NUMBER
                || kind == Command.TXN_OFFSET_COMMIT_FIELD_NUMBER
                || kind == Command.SAVE_SHARE_PARTITIONS_FIELD_NUMBER;
    }
}
