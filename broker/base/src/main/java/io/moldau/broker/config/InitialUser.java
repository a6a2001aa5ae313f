package io.moldau.broker.config;

import org.apache.kafka.common.config.types.Password;

/// A SCRAM credential that a new cluster starts with, like one of `kafka-storage format
/// --add-scram`.
///
/// @param mechanism `SCRAM-SHA-256` or `SCRAM-SHA-512`
public record InitialUser(String name, String mechanism, Password password) {}
