/// The cluster's metadata model: the immutable [ClusterImage], the [MetadataCommand]s that change
/// it, their [Outcome]s, and the tables of committed offsets.
///
/// The classes read no clock, generate no random numbers, do no I/O and start no threads. The
/// `decision` subpackage applies commands to images, and `codec` serializes commands and snapshots.
///
/// The immutable images follow the design of Kafka's `metadata` module.
@NullMarked
package io.moldau.metadata;

import org.jspecify.annotations.NullMarked;
