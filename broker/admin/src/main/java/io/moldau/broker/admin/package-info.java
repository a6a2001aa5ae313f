/// The admin endpoint: a small HTTP server for health checks, metrics and diagnostics.
///
/// Each page class defines its [Route] and only reads the state that is passed to it. The
/// subsystems in `broker.app` list their routes, and [RouteDispatcher] dispatches requests to them.
/// The subpackages implement the admin API. The produce and fetch paths do not depend on any of
/// them.
@NullMarked
package io.moldau.broker.admin;

import org.jspecify.annotations.NullMarked;
