package io.moldau.broker.replica;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.KafkaStorageException;

/// Another thread is changing the files of a log. The log has not failed.
final class LogBusyException extends KafkaStorageException {
    private static final long serialVersionUID = 1;

    LogBusyException(TopicPartition name) {
        super("the files of %s are being truncated, moved or replaced; retry".formatted(name));
    }
}
