package io.moldau.broker.replica;

/// What happens to the files of a replica that is no longer assigned to this node.
public sealed interface LogRemoval {
    record Delete() implements LogRemoval {}

    record MoveToTrash() implements LogRemoval {}

    /// Keeps the files for an operator.
    record SetAside(String reason) implements LogRemoval {}
}
