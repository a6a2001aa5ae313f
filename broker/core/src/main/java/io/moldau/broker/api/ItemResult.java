package io.moldau.broker.api;

import io.moldau.metadata.Outcome;
import java.util.Optional;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The result for one item of a request, like Kafka's `ApiError`.
///
/// @param message null on success
public record ItemResult(Errors error, @Nullable String message) {
    public static final ItemResult OK = new ItemResult(Errors.NONE, null);

    public static ItemResult of(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Rejected(var error, var message) -> new ItemResult(error, message);
            case Outcome.Accepted _ -> OK;
        };
    }

    /// @param exception empty for success
    public static ItemResult of(Optional<ApiException> exception) {
        return exception
                .map(error -> new ItemResult(Errors.forException(error), error.getMessage()))
                .orElse(OK);
    }

    public boolean isError() {
        return error != Errors.NONE;
    }
}
