package io.moldau.log.producer;

/// The state of one producer, as returned by DescribeProducers.
///
/// @param coordinatorEpoch the coordinator epoch of the last transaction marker; -1 if there was
///   none
/// @param currentTxnStartOffset the first offset of the open transaction; -1 if there is none
public record ProducerView(
        long producerId,
        short producerEpoch,
        int lastSequence,
        long lastTimestampMs,
        int coordinatorEpoch,
        long currentTxnStartOffset) {}
