/// Moldau's transport for Ratis: the calls between members, the leader's stream to each follower,
/// and the pace of the observers.
@NullMarked
package io.moldau.quorum.replication;

import org.jspecify.annotations.NullMarked;
