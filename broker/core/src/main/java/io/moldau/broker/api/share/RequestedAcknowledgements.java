package io.moldau.broker.api.share;

import io.moldau.broker.share.ShareItem;
import io.moldau.broker.share.core.Acknowledgement;
import io.moldau.broker.share.core.ShareError;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Parses and validates the acknowledgement batches of one partition in a request.
final class RequestedAcknowledgements {
    private final boolean mayRenew;
    private final List<Acknowledgement> acknowledgements = new ArrayList<>(2);
    private long previousLast = -1;
    private @Nullable String error;

    /// @param mayRenew whether the request has set `isRenewAck`
    RequestedAcknowledgements(boolean mayRenew) {
        this.mayRenew = mayRenew;
    }

    /// @param types one type for the whole batch, or one for each offset
    void add(long first, long last, List<Byte> types) {
        if (first > last || first < Math.max(0, previousLast)) {
            error = "The acknowledgement batches are not in ascending order.";
        } else if (types.isEmpty() || (types.size() > 1 && last - first != types.size() - 1)) {
            error = "An acknowledgement batch needs one type, or one for each offset.";
        }
        int runStart = 0;
        for (int i = 0; i < types.size() && error == null; i++) {
            boolean isLast = i == types.size() - 1;
            if (isLast || !types.get(i).equals(types.get(i + 1))) {
                addRun(first + runStart, isLast ? last : first + i, types.get(i));
                runStart = i + 1;
            }
        }
        previousLast = last;
    }

    private void addRun(long first, long last, byte id) {
        var type = Acknowledgement.Type.forId(id);
        if (type == null || (type == Acknowledgement.Type.RENEW && !mayRenew)) {
            error = "The acknowledgement type %s is not valid in this request.".formatted(id);
        } else {
            acknowledgements.add(new Acknowledgement(first, last, type));
        }
    }

    void applyTo(ShareItem item) {
        if (error == null) {
            item.setAcknowledgements(acknowledgements);
        } else {
            item.failAcknowledgements(new ShareError(Errors.INVALID_REQUEST, error));
        }
    }
}
