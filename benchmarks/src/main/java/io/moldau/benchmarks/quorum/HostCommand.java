package io.moldau.benchmarks.quorum;

import org.jspecify.annotations.NullMarked;

/// A request to a [NodeHost]. It is one line with the name and the numeric arguments. The response
/// is one line of numbers after [#RESPONSE_PREFIX], and is sent when the command has completed.
@NullMarked
enum HostCommand {
    /// Does nothing, so its response shows that the JVM runs.
    PING,
    /// Starts all nodes at once. Argument: their generation.
    START,
    /// Waits until each node sees the same unfenced nodes. Arguments: their number and their lowest
    /// generation.
    AWAIT_LIVE,
    /// Waits until the controller has promoted all voters.
    AWAIT_VOTERS,
    /// Commits one offset on each node, and retries until that succeeds.
    COMMIT_ONCE,
    /// Commits on the nodes in turn, at random times. Arguments: the mean interval in nanoseconds,
    /// and the seconds. Response: each latency in microseconds, or -1 for a failure.
    COMMIT,
    /// Creates the topic of the commits. Argument: its partitions.
    CREATE_COMMITTED_TOPIC,
    /// Creates topics one by one, and waits until each is visible on all nodes. Argument: their
    /// number.
    CREATE_TOPICS,
    /// Response: the leader and the term, according to the first node.
    LEADER,
    /// Response: how often a node was fenced, and was found impaired, since the last request.
    TAKE_INCIDENTS;

    /// Distinguishes a response from other output of the JVM.
    static final String RESPONSE_PREFIX = "response:";
}
