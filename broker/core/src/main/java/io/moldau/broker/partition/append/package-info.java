/// The path of a produced batch on its shard: the order of a client's batches, their preparation by
/// workers, the checks of transactions and links, the append, and the wait for the followers.
@NullMarked
package io.moldau.broker.partition.append;

import org.jspecify.annotations.NullMarked;
