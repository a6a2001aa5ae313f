package io.moldau.log.batch;

import org.apache.kafka.common.errors.KafkaStorageException;

/// Thrown if a compression codec is unavailable in this process. It does not indicate corrupt
/// records or a disk failure.
public final class CodecMissingException extends KafkaStorageException {
    private static final long serialVersionUID = 1;

    CodecMissingException(String message) {
        super(message);
    }
}
