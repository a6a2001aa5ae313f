package io.moldau.broker.audit;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import org.apache.kafka.common.protocol.Errors;

/// The errors of a response by item. A response need not have the order of its request, and may
/// have one result or several for a repeated item.
final class ItemErrors {
    private final Map<String, Queue<Errors>> errors = new HashMap<>();
    private final Errors requestError;

    ItemErrors() {
        this(Errors.NONE.code());
    }

    /// @param requestErrorCode the top-level error of the response
    ItemErrors(short requestErrorCode) {
        this.requestError = Errors.forCode(requestErrorCode);
    }

    void add(String item, short errorCode) {
        errors.computeIfAbsent(item, _ -> new ArrayDeque<>(1)).add(Errors.forCode(errorCode));
    }

    /// Returns the error for the next occurrence of an item in the request.
    Errors next(String item) {
        if (requestError != Errors.NONE) {
            return requestError;
        }
        var remaining = errors.get(item);
        if (remaining == null) {
            return Errors.UNKNOWN_SERVER_ERROR;
        }
        return remaining.size() > 1 ? remaining.remove() : remaining.element();
    }
}
