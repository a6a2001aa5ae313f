/// Reads what the Kafka protocol does not expose from the nodes' admin endpoints.
///
/// [Diagnostics] uses the admin API of any one node. If that is not possible, as with nodes of an
/// earlier release, it reads each node's tab-separated pages.
@NullMarked
package io.moldau.cli.endpoint;

import org.jspecify.annotations.NullMarked;
