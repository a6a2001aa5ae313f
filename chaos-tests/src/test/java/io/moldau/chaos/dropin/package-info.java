/// Runs Moldau, and Apache Kafka for comparison, on settings in the style of the common container
/// images and operators.
package io.moldau.chaos.dropin;
