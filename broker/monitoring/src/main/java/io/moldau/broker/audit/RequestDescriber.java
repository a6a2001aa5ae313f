package io.moldau.broker.audit;

import io.moldau.broker.api.RequestContext;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Derives the events of one API from a request and its response. It copies selected fields, so
/// that a field with a secret cannot appear by default.
interface RequestDescriber<Q, S> {
    /// @param request the name of the request in the audit log
    record Pending<S>(String request, Function<S, List<AuditEvent>> events) {}

    /// Called before the handler, while the state that the request changes can still be read.
    ///
    /// @return null if this request is not audited
    @Nullable Pending<S> begin(RequestContext context, Q request);
}
