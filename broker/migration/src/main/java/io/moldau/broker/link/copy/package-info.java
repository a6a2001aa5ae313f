/// The work of partition leaders for a cluster link: copying batches from the source, writing
/// records back to it, and comparing the logs.
///
/// The threads block on the source and on shards. They are never interrupted, because that would
/// close the segment file that they are reading.
@NullMarked
package io.moldau.broker.link.copy;

import org.jspecify.annotations.NullMarked;
