/// The request handler interface, the request router and the utilities that handlers share.
///
/// There is one handler per Kafka API key, in subpackages by subject, such as `records` and
/// `group`. The subpackage `authz` authorizes requests before they reach a handler. The class
/// comment of each handler lists its versions and what each version added. Handlers do no socket
/// I/O: `broker.net` calls them through [RequestRouter]. This package must not import its
/// subpackages.
///
/// Each subpackage lists its handlers in one class, such as `RecordHandlers`. A new handler is
/// added to that list.
@NullMarked
package io.moldau.broker.api;

import org.jspecify.annotations.NullMarked;
