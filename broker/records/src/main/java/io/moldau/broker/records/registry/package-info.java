/// A read-only client for the REST API of Confluent's schema registry.
package io.moldau.broker.records.registry;
