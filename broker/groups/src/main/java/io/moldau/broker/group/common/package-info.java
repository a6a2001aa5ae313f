/// The interfaces that a group type implements, and the services that all types use.
///
/// A type provides a [GroupType], which finds its groups in the metadata image and restores them, a
/// [GroupEntry], which handles the timer and the loss of ownership, and a [Group], which describes
/// the group and validates offset requests. [GroupContext] provides the services of a coordinator
/// shard. This package depends on no group type.
@NullMarked
package io.moldau.broker.group.common;

import org.jspecify.annotations.NullMarked;
