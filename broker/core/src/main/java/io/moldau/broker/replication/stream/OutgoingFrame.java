package io.moldau.broker.replication.stream;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.moldau.proto.replication.LeaderFrame;
import io.moldau.proto.replication.LeaderHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/// A frame that a leader sends: partition updates followed by their records.
///
/// @param records the records of each update that has any; the frame owns the buffers
/// @param recordsBytes their total size
public record OutgoingFrame(LeaderHeader header, List<ByteBuf> records, int recordsBytes) {

    static OutgoingFrame withoutRecords(LeaderHeader header) {
        return new OutgoingFrame(header, List.of(), 0);
    }

    /// Returns the buffers whose concatenation is the `LeaderFrame` message. The caller must
    /// release them.
    public List<ByteBuf> encode() {
        var parts = new ArrayList<ByteBuf>(1 + records.size());
        parts.add(Unpooled.wrappedBuffer(head()));
        parts.addAll(records);
        return parts;
    }

    /// Returns the part of the `LeaderFrame` message that precedes the records.
    ///
    /// ```
    /// tag of LeaderFrame.header  | length | header
    /// tag of LeaderFrame.records | length | records      (omitted if there are no records)
    /// ```
    byte[] head() {
        int size = CodedOutputStream.computeMessageSize(LeaderFrame.HEADER_FIELD_NUMBER, header);
        if (recordsBytes > 0) {
            size +=
                    CodedOutputStream.computeUInt32Size(
                            LeaderFrame.RECORDS_FIELD_NUMBER, recordsBytes);
        }
        var bytes = new byte[size];
        var out = CodedOutputStream.newInstance(bytes);
        try {
            out.writeMessage(LeaderFrame.HEADER_FIELD_NUMBER, header);
            if (recordsBytes > 0) {
                out.writeTag(
                        LeaderFrame.RECORDS_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
                out.writeUInt32NoTag(recordsBytes);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes;
    }
}
