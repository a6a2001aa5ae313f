/// Incremental fetch sessions: the session cache, session epochs, and the choice of partitions that
/// an incremental response must include.
///
/// The package uses the request and response schema, but no log and no socket. The Fetch handler
/// calls it from any event loop.
///
/// See KIP-227 (incremental fetch) and KIP-516 (topic ids).
@NullMarked
package io.moldau.broker.fetch;

import org.jspecify.annotations.NullMarked;
