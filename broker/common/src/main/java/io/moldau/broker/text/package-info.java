/// Encodes text for output: JSON, and the control characters that no output may contain.
///
/// The command line, the admin endpoint and the log use this package. It depends only on the JDK
/// and on Jackson's streaming API.
@NullMarked
package io.moldau.broker.text;

import org.jspecify.annotations.NullMarked;
