package io.moldau.chaos.differential;

import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/// One request of a sequence. It is built for each cluster from that cluster's earlier responses.
///
/// @param client the client id, with a connection of its own; also the name of the producer or
///     member that the response refers to
/// @param user the SCRAM user that the connection authenticates as, [#TOKEN] or [#SUPER_USER]
/// @param about the resource whose leader or coordinator is the responsible node
/// @param away the node that receives the request: 0 is the responsible node, 1 the next one, and
///     so on
/// @param mutation the seed with which one of the request's fields is mutated; 0 for none
/// @param isImmediate whether the request is sent without waiting for a transaction with a short
///     timeout to be aborted
record Step(
        String client,
        String user,
        About about,
        int away,
        ApiKeys key,
        short version,
        long mutation,
        boolean isImmediate,
        Request request) {
    /// Connects to the plaintext listener, whose anonymous principal is a super user.
    static final String SUPER_USER = "";

    /// Authenticates with the most recently created delegation token.
    static final String TOKEN = "token";

    @FunctionalInterface
    interface Request {
        ApiMessage of(Memory memory, short version);
    }

    sealed interface About {
        /// Any node can handle the request; the first node counts as responsible.
        record Cluster() implements About {}

        record Partition(String topic, int index) implements About {}

        record Group(String name) implements About {}

        record Transaction(String id) implements About {}
    }

    Step about(About subject) {
        return new Step(client, user, subject, away, key, version, mutation, isImmediate, request);
    }

    Step withMutation(long seed) {
        return new Step(client, user, about, away, key, version, seed, isImmediate, request);
    }

    Step withVersion(long other) {
        return new Step(
                client, user, about, away, key, (short) other, mutation, isImmediate, request);
    }

    Step as(String name) {
        return new Step(client, name, about, away, key, version, mutation, isImmediate, request);
    }

    /// Returns the same step, not mutated and sent to the responsible node.
    Step exact() {
        return new Step(client, user, about, 0, key, version, 0, isImmediate, request);
    }

    Step immediate() {
        return new Step(client, user, about, away, key, version, mutation, true, request);
    }
}
