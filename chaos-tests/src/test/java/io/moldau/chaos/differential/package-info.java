/// Differential tests: the same requests are sent to Apache Kafka and to Moldau, and the responses
/// are compared field by field.
///
/// The package generates request sequences from a seed, compares the responses, shrinks a sequence
/// that shows a difference, and lists the intended differences. It uses sockets, processes and
/// Kafka's generated message classes. Kafka's server jars are only on the class path of the Kafka
/// processes.
package io.moldau.chaos.differential;
