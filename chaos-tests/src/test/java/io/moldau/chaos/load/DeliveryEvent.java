package io.moldau.chaos.load;

/// An event that a client observed. A producer writes each value only once in a run, so producer
/// and value identify a record.
public sealed interface DeliveryEvent {
    /// The partition's name, such as `orders-0`.
    String partition();

    /// The broker acknowledged `value` at `offset`. A producer's values are reported in send order.
    record Acknowledged(String producer, String partition, long value, long offset)
            implements DeliveryEvent {}

    /// A send with an unknown outcome. The record may or may not be in the log, but not twice.
    record Unresolved(String producer, String partition, long value) implements DeliveryEvent {}

    /// The broker rejected the record and did not append it.
    record Rejected(String producer, String partition, long value) implements DeliveryEvent {}

    /// A record that was read back after the run. These events are in read order.
    record Found(String partition, String producer, long value, long offset)
            implements DeliveryEvent {}

    /// The broker acknowledged this offset commit.
    record Committed(String group, String partition, long offset) implements DeliveryEvent {}

    /// The group's committed offset as fetched from the broker, or -1 if there is none.
    record Resumed(String group, String partition, long offset) implements DeliveryEvent {}
}
