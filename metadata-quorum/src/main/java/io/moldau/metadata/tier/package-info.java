/// The state of tiered storage in the metadata: which part of each partition is in the object
/// store, and which objects are to be deleted.
///
/// See KIP-405 (tiered storage) and KIP-950 (disabling it).
package io.moldau.metadata.tier;
