package io.moldau.cli.common;

import org.jspecify.annotations.NullMarked;

/// What standard output is connected to. The defaults are those of a target that has the bytes once
/// they are written, such as a terminal.
@NullMarked
public interface OutputTarget {
    OutputTarget DIRECT = new OutputTarget() {};

    /// Returns the number of written bytes that are still in a pipe.
    default int unread() {
        return 0;
    }

    /// Returns true if the reading process has closed a pipe or socket, as `head` does.
    default boolean isAbandoned() {
        return false;
    }

    /// Returns true if it is known without a write that there is no room for one.
    default boolean isFull() {
        return false;
    }

    /// Makes the written bytes of a file durable. Returns false if that fails.
    default boolean sync() {
        return true;
    }
}
