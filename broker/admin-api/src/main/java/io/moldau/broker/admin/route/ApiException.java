package io.moldau.broker.admin.route;

import io.moldau.broker.admin.model.ApiError;
import java.util.Optional;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Ends a request of the admin API with an [ApiError].
public final class ApiException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int status;
    private final String code;
    private long retryAfterS = 1;

    public ApiException(int status, String code, String message) {
        super(message);
        this.status = status;
        this.code = code;
    }

    /// @param message null or empty for the error's default message
    public static ApiException of(Errors error, @Nullable String message) {
        return new ApiException(
                statusOf(error),
                error.name(),
                message == null || message.isEmpty() ? error.message() : message);
    }

    public static ApiException tooManyRequests(String message, long retryAfterS) {
        var exception = new ApiException(429, ApiError.TOO_MANY_REQUESTS, message);
        exception.retryAfterS = retryAfterS;
        return exception;
    }

    /// Rejects the request if there is a problem.
    public static void rejectInvalid(Optional<String> problem) {
        if (problem.isPresent()) {
            throw invalid(problem.get());
        }
    }

    public static ApiException invalid(String message) {
        return of(Errors.INVALID_REQUEST, message);
    }

    /// @param change a sentence that says what is no longer as the user has seen it
    public static ApiException changedSinceShown(String change) {
        return new ApiException(
                409, ApiError.CHANGED_SINCE_SHOWN, change + " This request has changed nothing.");
    }

    /// Throws if the error code of a Kafka response is not 0.
    public static void check(short errorCode, @Nullable String message) {
        if (errorCode != Errors.NONE.code()) {
            throw of(Errors.forCode(errorCode), message);
        }
    }

    /// Returns the value of a parameter that another parameter makes necessary.
    public static <T> T required(@Nullable T value, String name) {
        if (value == null) {
            throw invalid("'%s' is required.".formatted(name));
        }
        return value;
    }

    /// Returns the value of an optional numeric parameter.
    public static int inRange(
            @Nullable Integer value, String name, int defaultValue, int min, int max) {
        if (value != null && (value < min || value > max)) {
            throw invalid("'%s' must be between %s and %s.".formatted(name, min, max));
        }
        return value == null ? defaultValue : value;
    }

    private static int statusOf(Errors error) {
        return switch (error) {
            case UNKNOWN_TOPIC_OR_PARTITION,
                    UNKNOWN_TOPIC_ID,
                    GROUP_ID_NOT_FOUND,
                    RESOURCE_NOT_FOUND,
                    TRANSACTIONAL_ID_NOT_FOUND,
                    BROKER_ID_NOT_REGISTERED,
                    OFFSET_OUT_OF_RANGE ->
                    404;
            case TOPIC_ALREADY_EXISTS, NON_EMPTY_GROUP, UNSUPPORTED_VERSION, SECURITY_DISABLED ->
                    409;
            case THROTTLING_QUOTA_EXCEEDED -> 429;
            case UNKNOWN_SERVER_ERROR -> 500;
            case BROKER_NOT_AVAILABLE -> 503;
            default ->
                    switch (error.exception()) {
                        case AuthorizationException _ -> 403;
                        case RetriableException _ -> 503;
                        default -> 400;
                    };
        };
    }

    public boolean is(Errors error) {
        return code.equals(error.name());
    }

    public int status() {
        return status;
    }

    /// Returns the value of the `Retry-After` header for status 429.
    public long retryAfterS() {
        return retryAfterS;
    }

    public ApiError error() {
        return new ApiError(code, getMessage());
    }
}
