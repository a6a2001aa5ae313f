/// Limits on the state that clients can create, and on the work that one decoded request may cause.
///
/// A limit is checked on the node that receives the request, before a command is submitted. It is
/// never checked when a command is applied or a snapshot is loaded, so replicas of the metadata
/// agree whatever their version or settings, and state beyond a limit stays usable. Requests that
/// arrive at several nodes at once can exceed a limit by the amount in flight.
///
/// Counts are limited by settings, and bytes by the memory that each node reports
/// ([ClusterMemory]).
///
/// `broker.app` wraps the handlers and the metadata store with these classes.
package io.moldau.broker.limits;
