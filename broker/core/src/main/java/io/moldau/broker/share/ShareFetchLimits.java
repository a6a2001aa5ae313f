package io.moldau.broker.share;

/// The limits of a ShareFetch request.
///
/// @param isExact whether `maxRecords` must not be exceeded to complete a batch (KIP-1206)
/// @param batchSize the preferred number of records in an acquired range; ignored if `isExact`
/// @param maxBytes only the first batch of the response may exceed it
public record ShareFetchLimits(
        int maxRecords, boolean isExact, int batchSize, int minBytes, int maxBytes, int maxWaitMs) {
    /// The limits of a request that only acknowledges records.
    public static final ShareFetchLimits NO_RECORDS = new ShareFetchLimits(0, true, 0, 0, 0, 0);

    public ShareFetchLimits withoutWait() {
        return new ShareFetchLimits(maxRecords, isExact, batchSize, minBytes, maxBytes, 0);
    }

    boolean allowsRecords() {
        return maxRecords > 0 && maxBytes > 0;
    }
}
