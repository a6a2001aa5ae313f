/// The produce requests of Confluent's REST Proxy, v2 and v3, on a port of their own.
///
/// A request is parsed completely, and its records are encoded, before the `BatchProducer` sends
/// any of them as its user.
@NullMarked
package io.moldau.broker.admin.rest;

import org.jspecify.annotations.NullMarked;
