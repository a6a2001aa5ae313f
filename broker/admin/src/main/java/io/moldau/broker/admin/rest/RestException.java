package io.moldau.broker.admin.rest;

import io.moldau.broker.admin.route.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.NullMarked;

/// The failure of a request or a record. Its `error_code` is an HTTP status, which two more digits
/// may follow. It has no stack trace, because every record may cause one.
@NullMarked
final class RestException extends RuntimeException {
    static final int MALFORMED = 400;
    static final int REJECTED_BY_KAFKA = 40002;
    static final int NOT_AUTHENTICATED = 40101;
    static final int NOT_AUTHORIZED = 40301;
    static final int NOT_FOUND = 404;
    static final int NO_TOPIC = 40401;
    static final int NO_PARTITION = 40402;
    static final int TIMED_OUT = 408;
    static final int TOO_LARGE = 413;
    static final int WRONG_CONTENT_TYPE = 415;
    static final int INVALID = 422;
    static final int NO_KEY_SCHEMA = 42201;
    static final int NO_VALUE_SCHEMA = 42202;
    static final int NO_BODY = 42206;
    static final int UNUSABLE_SCHEMA = 42207;
    static final int INVALID_BATCH = 42208;
    static final int KAFKA_ERROR = 50002;
    static final int RETRIABLE = 50003;

    private static final long serialVersionUID = 1;

    private final int code;

    RestException(int code, String message) {
        super(message, null, false, false);
        this.code = code;
    }

    static RestException of(ApiException cause) {
        return new RestException(codeOf(cause), String.valueOf(cause.getMessage()));
    }

    static RestException bodyTooLarge(int bytesMax) {
        return new RestException(
                TOO_LARGE,
                "The body must not exceed %s bytes. Send fewer records at a time, or raise http.produce.max.body.bytes."
                        .formatted(bytesMax));
    }

    private static int codeOf(ApiException cause) {
        if (cause.is(Errors.MESSAGE_TOO_LARGE)) {
            return TOO_LARGE;
        }
        if (cause.is(Errors.UNKNOWN_TOPIC_ID)) {
            return NO_TOPIC;
        }
        if (cause.is(Errors.UNKNOWN_TOPIC_OR_PARTITION)) {
            return NO_PARTITION;
        }
        return switch (cause.status()) {
            case 400 -> REJECTED_BY_KAFKA;
            case 401 -> NOT_AUTHENTICATED;
            case 403 -> NOT_AUTHORIZED;
            case 500 -> KAFKA_ERROR;
            case 503 -> RETRIABLE;
            default -> cause.status();
        };
    }

    int code() {
        return code;
    }

    int status() {
        if (code == RETRIABLE) {
            return 503;
        }
        return code < 1_000 ? code : code / 100;
    }

    /// Whether the cause is the size of the request or the state of the node, and not a record.
    boolean isOfRequest() {
        return status() == TOO_LARGE || status() >= 429;
    }

    String message() {
        return String.valueOf(getMessage());
    }
}
