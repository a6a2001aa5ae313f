package io.moldau.broker.partition;

import org.apache.kafka.common.protocol.Errors;

/// The result of DeleteRecords for one partition.
///
/// @param logStartOffset the new log start offset, or -1 on error
public record DeletedUpTo(long logStartOffset, Errors error) {
    static DeletedUpTo refused(Errors error) {
        return new DeletedUpTo(-1, error);
    }
}
