/// The reads of a consumer's fetch. A `FetchJob` reads each partition on its shard, waits for more
/// records if the request asks for that, and merges the results.
@NullMarked
package io.moldau.broker.partition.fetch;

import org.jspecify.annotations.NullMarked;
