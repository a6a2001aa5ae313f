package io.moldau.broker.partition;

/// The parts of a produce request that apply to each of its batches.
///
/// @param acksAll whether the response waits until the records are committed
/// @param timeoutMs the longest wait for that
/// @param transactionV2 whether each transaction has its own producer epoch (KIP-890), so that its
///   first batch in a partition has sequence 0
public record AppendOptions(boolean acksAll, int timeoutMs, boolean transactionV2) {}
