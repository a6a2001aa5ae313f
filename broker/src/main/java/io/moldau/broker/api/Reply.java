package io.moldau.broker.api;

import io.moldau.metadata.Outcome;
import java.util.Optional;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The result for one item of a request, like Kafka's `ApiError`.
///
/// @param message null on success
record Reply(Errors error, @Nullable String message) {
    static final Reply OK = new Reply(Errors.NONE, null);

    static Reply of(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Refused(var error, var message) -> new Reply(error, message);
            case Outcome.Accepted _ -> OK;
        };
    }

    /// @param exception empty for success
    static Reply of(Optional<ApiException> exception) {
        return exception
                .map(error -> new Reply(Errors.forException(error), error.getMessage()))
                .orElse(OK);
    }

    boolean isError() {
        return error != Errors.NONE;
    }
}
