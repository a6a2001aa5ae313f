package io.moldau.broker.share.core;

/// The state of a record between the start offset and the end of the [RecordWindow].
sealed interface RecordState {
    Available NEW = new Available(0, Long.MIN_VALUE);
    Finished FINISHED = new Finished();

    /// @param availableAtMs the end of the redelivery back-off, or [Long#MIN_VALUE] if there is
    ///   none
    record Available(int deliveryCount, long availableAtMs) implements RecordState {
        static Available immediately(int deliveryCount) {
            return new Available(deliveryCount, Long.MIN_VALUE);
        }

        boolean isBackingOff() {
            return availableAtMs != Long.MIN_VALUE;
        }
    }

    /// @param deliveryCount includes this delivery
    record Acquired(String memberId, int deliveryCount, long lockDeadlineMs)
            implements RecordState {}

    /// The record must be written to the dead-letter topic before it is finished.
    ///
    /// @param isRejected true if a member rejected it, false if it reached the delivery limit
    record Archiving(int deliveryCount, boolean isRejected) implements RecordState {}

    /// The record was accepted or archived, or the offset has no record. It is never delivered
    /// again.
    record Finished() implements RecordState {}
}
