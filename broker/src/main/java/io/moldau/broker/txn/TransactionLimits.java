package io.moldau.broker.txn;

import java.util.function.ToLongFunction;

/// The timeout and expiration settings of transactions.
///
/// @param timeoutMsMax the maximum transaction timeout that a producer may request
/// @param idExpirationMs how long an unused transactional id is retained
/// @param timeoutCheckIntervalMs the interval between checks for timed-out transactions
/// @param expirationCheckIntervalMs the interval between checks for expired transactional ids
public record TransactionLimits(
        long timeoutMsMax,
        long idExpirationMs,
        long timeoutCheckIntervalMs,
        long expirationCheckIntervalMs) {

    /// @param setting returns the value of a broker setting by its name
    public static TransactionLimits read(ToLongFunction<String> setting) {
        return new TransactionLimits(
                setting.applyAsLong("transaction.max.timeout.ms"),
                setting.applyAsLong("transactional.id.expiration.ms"),
                setting.applyAsLong("transaction.abort.timed.out.transaction.cleanup.interval.ms"),
                setting.applyAsLong("transaction.remove.expired.transaction.cleanup.interval.ms"));
    }
}
