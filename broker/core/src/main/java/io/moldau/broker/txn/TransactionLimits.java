package io.moldau.broker.txn;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.definition.TransactionSettings;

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

    public static TransactionLimits read(BrokerConfig config) {
        return new TransactionLimits(
                config.getLong(TransactionSettings.MAX_TIMEOUT_MS),
                config.getLong(TransactionSettings.TRANSACTIONAL_ID_EXPIRATION_MS),
                config.getLong(TransactionSettings.ABORT_INTERVAL_MS),
                config.getLong(TransactionSettings.EXPIRY_INTERVAL_MS));
    }
}
