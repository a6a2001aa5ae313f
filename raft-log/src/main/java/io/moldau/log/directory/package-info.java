/// A log directory, which holds the logs of many partitions: their names, the checkpoints, the
/// clean shutdown, the trash, and the copies that move a log to another directory.
@NullMarked
package io.moldau.log.directory;

import org.jspecify.annotations.NullMarked;
