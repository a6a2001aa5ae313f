/// Traffic metrics of this node: record and byte counters by topic, and request latencies by API.
///
/// The package depends on no other Moldau package. The produce, fetch and response paths update the
/// counters without a lock, an allocation or a map lookup. `broker.metrics` reads the totals.
@NullMarked
package io.moldau.broker.traffic;

import org.jspecify.annotations.NullMarked;
