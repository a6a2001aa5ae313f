package io.moldau.log.batch;

import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// The reason why a batch is rejected: a Kafka error code and a message for the client.
///
/// @param records the invalid records; empty if the error applies to the whole batch
public record BatchValidationError(Errors error, String message, List<RecordError> records) {
    /// An invalid record.
    ///
    /// @param index its zero-based index in the batch
    public record RecordError(int index, String message) {}

    static BatchValidationError of(Errors error, String message) {
        return new BatchValidationError(error, message, List.of());
    }
}
