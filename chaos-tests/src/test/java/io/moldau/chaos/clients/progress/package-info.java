/// Compares the progress of generated applications on Kafka and on Moldau.
package io.moldau.chaos.clients.progress;
