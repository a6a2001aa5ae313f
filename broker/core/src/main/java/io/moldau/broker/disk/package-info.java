/// Health and free space of a node's data directories.
///
/// Contains the state of each data directory, the free space thresholds below which first produce
/// requests and then replication are rejected, the reserve file, and the thread that monitors them.
/// Partitions consult this state before they write, and the admin endpoint reports it.
@NullMarked
package io.moldau.broker.disk;

import org.jspecify.annotations.NullMarked;
