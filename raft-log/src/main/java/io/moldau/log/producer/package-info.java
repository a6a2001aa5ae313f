/// The state of a partition's producers, in memory and in snapshot files: their epochs, last
/// batches and open transactions. The log decides when it is updated, stored and rebuilt.
@NullMarked
package io.moldau.log.producer;

import org.jspecify.annotations.NullMarked;
