package io.moldau.broker.share.core;

import org.apache.kafka.common.protocol.Errors;

/// The error of one partition in a ShareFetch or ShareAcknowledge response.
public record ShareError(Errors error, String message) {
    public static ShareError of(Errors error) {
        return new ShareError(error, error.message());
    }
}
