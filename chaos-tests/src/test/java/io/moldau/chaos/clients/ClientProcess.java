package io.moldau.chaos.clients;

import java.util.List;

/// A running driver program. It executes commands sequentially; its consumer's events are recorded
/// in [#history()].
interface ClientProcess extends AutoCloseable {
    sealed interface Outcome {
        record Done() implements Outcome {}

        /// The library does not support the operation with any broker. Nothing was sent.
        record Unsupported(String reason) implements Outcome {}

        record Failed(String reason) implements Outcome {}
    }

    /// Sends `count` records, numbered from `from`, and waits for the outcome.
    Outcome produce(String topic, String codec, long from, int count);

    /// Commits one transaction with records and offsets, aborts a second, and is fenced by another
    /// producer during a third.
    Outcome transact(String topic, String group);

    void join(String group, List<String> topics);

    /// Closes the consumer and waits until it has left the group.
    void leave();

    /// Kills the process, so that the consumer does not leave the group.
    void kill();

    MemberHistory history();

    @Override
    void close();
}
