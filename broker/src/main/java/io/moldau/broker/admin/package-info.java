/// The admin endpoint: a small HTTP server for health checks, metrics and diagnostics.
///
/// It only reads, through [NodeView], and uses [io.moldau.broker.text.Json] for output.
/// `broker.app` starts it. The produce and fetch paths do not depend on it.
@NullMarked
package io.moldau.broker.admin;

import org.jspecify.annotations.NullMarked;
