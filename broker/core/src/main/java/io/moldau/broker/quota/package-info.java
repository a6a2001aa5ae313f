/// Client quotas: which quota applies to a client, how much of it the client has used on this node,
/// and the throttle time when it is exceeded.
///
/// The classes use the metadata image, settings and the clock. They never block and do no I/O.
/// `broker.net` calls them for every request and every new connection, and the handlers call them
/// for fetches and topic mutations.
///
/// Source: KIP-13, KIP-55 (user and client id quotas), KIP-124 (request quotas), KIP-219 (respond
/// first, then throttle), KIP-599 (controller mutation quotas), KIP-612 (connection creation rate).
@NullMarked
package io.moldau.broker.quota;

import org.jspecify.annotations.NullMarked;
