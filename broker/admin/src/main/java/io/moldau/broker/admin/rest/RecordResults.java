package io.moldau.broker.admin.rest;

import io.moldau.broker.admin.records.OutgoingRecord;
import io.moldau.broker.text.TextContent;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Derives the status of a response from the results of its records. It is a success only if all
/// are stored, because many clients check nothing else.
@NullMarked
final class RecordResults {
    private int stored;
    private int failed;

    /// The first with the highest status, so that a client retries if that can store a record.
    private @Nullable RestException decisive;

    private boolean isDecisiveCause;

    /// Returns null if the record is stored.
    static @Nullable RestException failureOf(OutgoingRecord record) {
        var failure = record.failure();
        return failure == null ? null : RestException.of(failure);
    }

    void add(OutgoingRecord record) {
        var failure = failureOf(record);
        if (failure == null) {
            stored++;
        } else {
            add(failure, record.isRejected());
        }
    }

    /// @param isCause false if the record may have failed only with another one
    void add(RestException failure, boolean isCause) {
        failed++;
        if (decisive == null
                || failure.status() > decisive.status()
                || (failure.status() == decisive.status() && isCause && !isDecisiveCause)) {
            decisive = failure;
            isDecisiveCause = isCause;
        }
    }

    /// Appends the fields of an error and a comma, unless all records are stored.
    void appendSummary(StringBuilder json) {
        if (decisive != null) {
            var message =
                    "%s of %s records failed. %s"
                            .formatted(failed, stored + failed, decisive.message());
            RestResponse.appendError(json, new RestException(decisive.code(), message)).append(',');
        }
    }

    RestResponse response(int statusOfSuccess, TextContent body) {
        return new RestResponse(
                decisive == null ? statusOfSuccess : decisive.status(),
                body,
                decisive,
                stored,
                failed);
    }
}
