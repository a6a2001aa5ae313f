package io.moldau.broker.api;

import io.moldau.broker.quota.FetchQuota;
import io.moldau.broker.quota.MutationQuota;
import io.moldau.broker.security.SaslLogin;
import io.moldau.broker.shard.WorkTime;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/// What handlers may know of the connection that a request came over.
public interface Connection {
    /// Name of the listener that accepted it, such as `PLAINTEXT`.
    String listener();

    InetSocketAddress clientAddress();

    /// The address that the client dialled; with no `advertised.listeners` it is what clients are
    /// told.
    InetSocketAddress localAddress();

    /// Who the client has proved to be; `User:ANONYMOUS` where the listener asks for no proof.
    default KafkaPrincipal principal() {
        return KafkaPrincipal.ANONYMOUS;
    }

    /// The client's way in, on a listener that asks who it is; empty elsewhere.
    default Optional<SaslLogin> login() {
        return Optional.empty();
    }

    /// The connection's own thread.
    Executor eventLoop();

    /// Runs `task` on the event loop after `delayMs`, unless cancelled by running the returned
    /// handle.
    Runnable schedule(long delayMs, Runnable task);

    /// What the client said of itself in ApiVersions v3+ (KIP-511).
    void clientSoftware(String name, String version);

    /// `unknown` until the client has said it.
    default String clientSoftwareName() {
        return "unknown";
    }

    default String clientSoftwareVersion() {
        return "unknown";
    }

    /// Where the time that threads spend on the present request is to be counted; null for nowhere.
    /// To be asked while the request is being handled.
    default @Nullable WorkTime workTime() {
        return null;
    }

    /// The client's `consumer_byte_rate`. Valid while a Fetch request is being handled.
    default FetchQuota fetchQuota() {
        return FetchQuota.UNLIMITED;
    }

    /// The client's `controller_mutation_rate` for the request that is being handled.
    default MutationQuota mutationQuota() {
        return MutationQuota.UNLIMITED;
    }

    /// Runs `task` on the event loop once the client will ask for nothing more, and probably waits
    /// for nothing either; at once if that is so. Running the returned handle forgets it, so that a
    /// connection does not collect what its past requests left.
    Runnable onEnd(Runnable task);

    /// Closes the connection once the requests that have arrived are carried out and answered.
    void close();
}
