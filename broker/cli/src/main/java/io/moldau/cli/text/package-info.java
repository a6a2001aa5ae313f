/// Output formatting for the command line: tables, record formats and the filtering of control
/// characters.
///
/// Only the commands use this package. It depends on `broker.text` and on Kafka's client library.
@NullMarked
package io.moldau.cli.text;

import org.jspecify.annotations.NullMarked;
