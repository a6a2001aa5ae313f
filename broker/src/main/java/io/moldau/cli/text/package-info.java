/// Output formatting for the command line: tables, JSON, record format strings and the filtering of
/// control characters.
///
/// The commands use this package, and the admin endpoint uses [Json]. It depends only on the JDK
/// and on Kafka's client library.
@NullMarked
package io.moldau.cli.text;

import org.jspecify.annotations.NullMarked;
