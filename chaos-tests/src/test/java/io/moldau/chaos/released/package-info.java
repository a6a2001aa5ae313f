/// Compatibility with released versions: the current version must open the data of each without
/// loss, and form a cluster with the nodes of the last one.
///
/// `resources/released` holds a node's directory of each feature level, a killed cluster of each
/// release, and the classes of the last release. The tests use `chaos.run` and kafka-clients.
package io.moldau.chaos.released;
