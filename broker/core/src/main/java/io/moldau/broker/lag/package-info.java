/// Measures how far groups are behind on the partitions that this node leads.
///
/// The *lag* counts from the first unread record, which is looked up in the log. The *offset lag*
/// counts from the committed offset, and needs no log; see [io.moldau.broker.lag.value.GroupLag].
package io.moldau.broker.lag;
