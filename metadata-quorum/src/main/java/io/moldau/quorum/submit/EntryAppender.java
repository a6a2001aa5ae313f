package io.moldau.quorum.submit;

import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.Message;

/// Appends entries to the leader's log, either locally or over the network.
public interface EntryAppender {
    /// Appends an entry. Consecutive entries of one submitter reach the log in that order or not at
    /// all.
    ///
    /// @return the entry's index, once the leader has applied it; fails if the outcome is unknown
    CompletableFuture<Long> append(Message entry);

    /// Like [#append], for a batch that should not wait for those of other submitters.
    default CompletableFuture<Long> appendUrgent(Message batch) {
        return append(batch);
    }
}
