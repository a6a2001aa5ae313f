/// Serialization of metadata commands and snapshots with the protobuf schema in `metadata.proto`.
///
/// Equal states are encoded as equal bytes. Nodes of different versions read each other's output,
/// so a new format is written only after the cluster has finalized its feature level.
@NullMarked
package io.moldau.metadata.codec;

import org.jspecify.annotations.NullMarked;
