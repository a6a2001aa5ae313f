/// A blocking client for single Kafka requests, with the TLS and SASL support of `kafka-clients`.
/// Unlike a consumer or a producer, it exposes whole batches and their offsets.
@NullMarked
package io.moldau.broker.link.client;

import org.jspecify.annotations.NullMarked;
