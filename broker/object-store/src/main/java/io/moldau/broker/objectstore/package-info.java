/// Stores immutable objects by key, in an S3 bucket or in a directory that all nodes share.
///
/// [ObjectStores] opens the [ObjectStore] that a [StoreConfig] names. Every call blocks, so none
/// may run on a shard. This package knows nothing about the content of the objects.
@NullMarked
package io.moldau.broker.objectstore;

import org.jspecify.annotations.NullMarked;
