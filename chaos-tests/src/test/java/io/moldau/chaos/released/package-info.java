/// Compatibility with released versions: the current version must open their data without loss and
/// form a cluster with their nodes.
///
/// `resources/released` holds a small data directory of each format, on which a test starts the
/// current executable, and the classes of released versions, which run next to the current one. The
/// tests use `chaos.run` and kafka-clients.
package io.moldau.chaos.released;
