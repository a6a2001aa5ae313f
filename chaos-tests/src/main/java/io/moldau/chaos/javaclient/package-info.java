/// The workloads' access to the internals of Kafka's Java client, which any of its releases may
/// change.
package io.moldau.chaos.javaclient;
