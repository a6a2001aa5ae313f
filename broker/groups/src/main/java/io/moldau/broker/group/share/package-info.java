/// The members and assignments of share groups (KIP-932). `broker.share` delivers their records.
///
/// Several members may be assigned the same partition, so an assignment takes effect at once and
/// nothing is revoked first. The classes run on the serial executor of a coordinator shard.
@NullMarked
package io.moldau.broker.group.share;

import org.jspecify.annotations.NullMarked;
