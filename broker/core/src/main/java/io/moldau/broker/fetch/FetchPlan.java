package io.moldau.broker.fetch;

import io.moldau.broker.partition.fetch.FetchItem;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The result of resolving a Fetch request against its session: either the partitions to read or a
/// session error.
public sealed interface FetchPlan {
    /// A session error. The client must create a new session.
    record Rejected(Errors error) implements FetchPlan {}

    /// The partitions to read.
    ///
    /// @param sessionId the session id for the response, or 0 for a sessionless fetch
    /// @param targets the partitions, in read order
    /// @param session null for a sessionless fetch
    record Read(
            int sessionId, List<FetchTarget> targets, @Nullable FetchSession session, boolean full)
            implements FetchPlan {
        /// Returns true if the response must include this partition.
        public boolean mustInclude(FetchTarget target, FetchItem item, boolean hasRecords) {
            if (session == null) {
                return true;
            }
            return session.mustInclude(target, item, hasRecords) || full;
        }

        /// Returns the owner of the fetch if it is delayed: the session if there is one, otherwise
        /// the connection.
        public Object delayedFetchOwner(Object connection) {
            return session == null ? connection : session;
        }
    }
}
