/// The log of one partition, stored in Kafka's file formats: append, read, truncation, leader
/// epochs, producer state and recovery.
///
/// A log is accessed only by its partition's shard thread, unless a method states otherwise.
///
/// The file formats are those of Apache Kafka, so Kafka's tools can read the partition directories
/// and `moldau import` can use Kafka's segments unchanged.
@NullMarked
package io.moldau.log;

import org.jspecify.annotations.NullMarked;
