/// Handlers that write, read and delete records: Produce, Fetch, ListOffsets, DeleteRecords,
/// OffsetForLeaderEpoch and DescribeProducers.
///
/// They look up partitions on the connection's event loop, and access each log on its partition's
/// shard.
@NullMarked
package io.moldau.broker.api.records;

import org.jspecify.annotations.NullMarked;
