/// Cluster links, which copy topics from another cluster with the same offsets: the requests of
/// `moldau link`, and the lifecycle of the threads that each link has on each node.
///
/// The state of a link is metadata (`link.proto`). The partition leaders copy the records (`copy`),
/// and the controller copies the metadata and runs cutovers (`sync`).
@NullMarked
package io.moldau.broker.link;

import org.jspecify.annotations.NullMarked;
