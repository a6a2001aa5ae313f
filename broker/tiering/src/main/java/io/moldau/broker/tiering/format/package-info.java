/// The keys and the content of remote segments, and the blocking calls that write and read them.
///
/// ```
/// record batches in Kafka's format | SegmentIndex | index size i32 | index CRC-32C i32 | magic i64
/// ```
///
/// `tiering.proto` defines the index.
package io.moldau.broker.tiering.format;
