package io.moldau.broker.replica;

import io.moldau.broker.disk.DataDir;
import io.moldau.log.PartitionLog;
import org.jspecify.annotations.NullMarked;

/// What a [ReplicaLogHandle] has of its log.
///
/// ```
///            open            detach
/// Closed ----------> Open <----------> Detached
///   |  <----------  |  ^    reattach
///   |   set aside   |  |
///   | error   error |  | open, after the backoff
///   |               v  |
///   +------------> Failed
///
/// Closed, Open or Failed ---- delete or hand over ----> Deleted
/// ```
///
/// A closed or failed log is also *opening* while [AsyncLogOpener] is busy. That is not a state of
/// its own, because a caller that cannot wait may open the log meanwhile.
@NullMarked
sealed interface LogHandleState {
    LogHandleState CLOSED = new Closed();
    LogHandleState DELETED = new Deleted();

    /// The log has not been used yet, or its files have been set aside.
    record Closed() implements LogHandleState {}

    record Open(PartitionLog log) implements LogHandleState {}

    /// A thread of the `awaited` directory has the exclusive use of the log.
    record Detached(PartitionLog log, DataDir awaited) implements LogHandleState {}

    /// An error has closed the log. The next open recovers it.
    record Failed(RuntimeException cause) implements LogHandleState {}

    /// The log was deleted or handed over to a successor, and is never opened again.
    record Deleted() implements LogHandleState {}
}
