/// Single-threaded executors with timers and sockets, and the mapping from a hash to one of them.
///
/// Each partition and group coordinator is confined to one shard, so its state needs no locks.
@NullMarked
package io.moldau.broker.shard;

import org.jspecify.annotations.NullMarked;
