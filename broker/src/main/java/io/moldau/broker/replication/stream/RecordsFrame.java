package io.moldau.broker.replication.stream;

import io.moldau.proto.replication.LeaderHeader;
import io.moldau.proto.replication.Update;
import java.util.List;

/// A frame from a leader: partition updates followed by their records.
///
/// An outgoing frame owns its record buffer, and an incoming frame owns its network buffers. The
/// last user must call [#close()] exactly once.
sealed interface RecordsFrame extends AutoCloseable permits OutgoingFrame, IncomingFrame {
    LeaderHeader header();

    default List<Update> updates() {
        return header().getUpdatesList();
    }

    int recordsBytes();

    @Override
    void close();
}
