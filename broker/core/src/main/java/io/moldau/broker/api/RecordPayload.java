package io.moldau.broker.api;

import io.moldau.log.segment.FileSlice;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.concurrent.Executor;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.RecordsSend;
import org.jspecify.annotations.Nullable;

/// The records of a response, which stay in their segment file until they are written to the
/// socket.
///
/// The holder of the response owns them: the handler until it completes its future, then the
/// connection. The connection releases each payload exactly once, whether it was sent or not.
public interface RecordPayload extends BaseRecords {
    FileChannel channel();

    /// The position of the records in [#channel()].
    long position();

    /// Copies the records from their start until `into` is full.
    void readFully(ByteBuffer into);

    void release();

    /// Returns the threads that must read the file, or null if an event loop may.
    default @Nullable Executor reader() {
        return null;
    }

    @Override
    default RecordsSend<RecordPayload> toSend() {
        throw new UnsupportedOperationException(
                "record payloads are written by the network layer, not through RecordsSend");
    }

    /// Takes ownership of the caller's reference to `slice`.
    ///
    /// @param reader see [#reader()]
    static RecordPayload of(FileSlice slice, @Nullable Executor reader) {
        return new SliceRecords(slice, reader);
    }

    /// Releases the payloads of a response that will not be sent.
    static void releaseAll(ApiMessage response) {
        switch (response) {
            case FetchResponseData fetch ->
                    fetch.responses()
                            .forEach(
                                    topic -> topic.partitions().forEach(p -> release(p.records())));
            case ShareFetchResponseData fetch ->
                    fetch.responses()
                            .forEach(
                                    topic -> topic.partitions().forEach(p -> release(p.records())));
            default -> {
                // No other response contains records.
            }
        }
    }

    private static void release(BaseRecords records) {
        if (records instanceof RecordPayload payload) {
            payload.release();
        }
    }
}
