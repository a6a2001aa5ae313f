/// Capacity tests of a single node: partitions, file descriptors and memory.
///
/// The tests fill a broker and print measurements. They use `chaos.run` and kafka-clients.
package io.moldau.chaos.scale;
