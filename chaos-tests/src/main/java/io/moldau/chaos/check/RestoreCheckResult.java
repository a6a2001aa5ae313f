package io.moldau.chaos.check;

import java.util.List;
import java.util.Map;

/// The result of comparing a restored cluster with a history.
///
/// @param anomalies the first few anomalies of each kind
/// @param counts the number of anomalies by the label of their kind
/// @param records the visible records
/// @param transactions the transactions whose records are visible
/// @param openTransactions the transactions that committed later, but have a hidden record before a
///   visible one
/// @param committedOffsets the offsets of all groups that were compared
public record RestoreCheckResult(
        List<Anomaly> anomalies,
        Map<String, Long> counts,
        long records,
        long transactions,
        long openTransactions,
        long committedOffsets) {}
