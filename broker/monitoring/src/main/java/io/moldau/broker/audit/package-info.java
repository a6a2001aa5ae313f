/// The audit log: one JSON line for each change, denial and failed login.
///
/// `AuditedRequests` wraps the handlers of the requests that change something, and the `…Events`
/// classes describe them. The admin API uses the same handlers, so the node that handles a request
/// records it, once. All other events arrive through `Auditor`.
@NullMarked
package io.moldau.broker.audit;

import org.jspecify.annotations.NullMarked;
