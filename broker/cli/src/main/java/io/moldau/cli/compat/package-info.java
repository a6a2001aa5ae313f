/// Compatibility with Apache Kafka's command-line tools.
///
/// `moldau kafka-topics` and the other `kafka-*` commands have the options, standard output and
/// exit status of Kafka's tools. If Kafka's options are passed to a native command, the error
/// message suggests the equivalent command.
@NullMarked
package io.moldau.cli.compat;

import org.jspecify.annotations.NullMarked;
