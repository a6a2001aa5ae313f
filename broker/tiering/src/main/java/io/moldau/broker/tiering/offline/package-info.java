/// Lists and downloads the partitions in an object store, without a cluster and its metadata.
package io.moldau.broker.tiering.offline;
