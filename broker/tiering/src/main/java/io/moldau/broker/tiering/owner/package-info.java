/// Proves that a node's store is the cluster's, and that no other cluster uses the same objects.
/// Also takes a store over, moves to another one, and finds stray objects.
///
/// See docs/internals/decisions/0041-claims-prove-ownership.md.
package io.moldau.broker.tiering.owner;
