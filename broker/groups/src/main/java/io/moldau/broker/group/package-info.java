/// The group coordinator: membership, partition assignment and committed offsets of groups.
///
/// [GroupCoordinator] routes each request to the shard of its group, loads and unloads groups, and
/// expires committed offsets. Each group type has its own package, which implements the interfaces
/// of `broker.group.common`. A new type is added to the list in the coordinator's constructor.
@NullMarked
package io.moldau.broker.group;

import org.jspecify.annotations.NullMarked;
