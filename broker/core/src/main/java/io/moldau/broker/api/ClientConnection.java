package io.moldau.broker.api;

import io.moldau.broker.quota.FetchQuota;
import io.moldau.broker.quota.MutationQuota;
import io.moldau.broker.security.SaslAuthenticator;
import io.moldau.broker.shard.ResponseMemory;
import io.moldau.broker.shard.WorkTime;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/// The view that handlers have of the connection on which a request arrived.
public interface ClientConnection {
    /// The software name and version of a client that has not sent them.
    String UNKNOWN_SOFTWARE = "unknown";

    /// The name of the listener that accepted the connection, such as `PLAINTEXT`.
    String listener();

    /// A connection that this node accepted later has a higher number.
    default long number() {
        return 0;
    }

    InetSocketAddress clientAddress();

    /// The address that the client connected to. It is advertised if `advertised.listeners` is not
    /// set.
    InetSocketAddress localAddress();

    /// The authenticated principal; `User:ANONYMOUS` if the listener does not authenticate clients.
    default KafkaPrincipal principal() {
        return KafkaPrincipal.ANONYMOUS;
    }

    /// The SASL authentication state; empty on a listener without SASL.
    default Optional<SaslAuthenticator> saslAuthenticator() {
        return Optional.empty();
    }

    default Auditor auditor() {
        return Auditor.NONE;
    }

    default Actor.Channel actorChannel() {
        return Actor.Channel.KAFKA;
    }

    /// The event loop that serves this connection.
    Executor eventLoop();

    /// Runs `task` on the event loop after `delayMs`. Running the returned handle cancels it.
    Runnable schedule(long delayMs, Runnable task);

    /// Records the software name and version that the client sent in ApiVersions v3+ (KIP-511).
    void clientSoftware(String name, String version);

    /// Returns [#UNKNOWN_SOFTWARE] until the client has sent its software name.
    default String clientSoftwareName() {
        return UNKNOWN_SOFTWARE;
    }

    default String clientSoftwareVersion() {
        return UNKNOWN_SOFTWARE;
    }

    /// Returns true if the client has sent its software name.
    default boolean hasNamedSoftware() {
        return !clientSoftwareName().equals(UNKNOWN_SOFTWARE);
    }

    /// Returns the accumulator for the thread time spent on the current request, or null if the
    /// time is not measured. Valid while the request is being handled.
    default @Nullable WorkTime workTime() {
        return null;
    }

    /// The memory of the records that are copied for this client's responses.
    default ResponseMemory responseMemory() {
        return ResponseMemory.UNLIMITED;
    }

    /// Continues the current request after a wait: on the workers if it is large or a listing, and
    /// otherwise on the event loop.
    default Executor requestExecutor() {
        return eventLoop();
    }

    /// Runs the parts of a request that are too long for the event loop.
    default Executor workers() {
        return Runnable::run;
    }

    /// The client's `consumer_byte_rate`. Valid while a Fetch request is being handled.
    default FetchQuota fetchQuota() {
        return FetchQuota.UNLIMITED;
    }

    /// Records a Fetch or ShareFetch, for the explanation of a group's lag.
    ///
    /// @param topicId one of the request's topics
    default void onFetch(Uuid topicId, boolean readCommitted) {}

    /// Records that the response to a Fetch has records.
    default void onRecordsFetched() {}

    /// Records that a ListOffsets request has asked for the earliest offset of a partition.
    default void onEarliestOffsetLookup() {}

    /// The client's `controller_mutation_rate` for the request that is being handled.
    default MutationQuota mutationQuota() {
        return MutationQuota.UNLIMITED;
    }

    /// Runs `task` on the event loop once the client can send no more requests and is probably not
    /// waiting for responses; immediately if that is already the case. Running the returned handle
    /// deregisters the task, so that completed requests do not accumulate on the connection.
    Runnable onEnd(Runnable task);

    /// Closes the connection after the requests already received have been handled and their
    /// responses sent.
    void close();
}
