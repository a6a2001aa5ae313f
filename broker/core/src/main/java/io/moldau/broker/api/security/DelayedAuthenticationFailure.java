package io.moldau.broker.api.security;

import io.moldau.broker.api.ClientConnection;
import io.moldau.broker.security.SaslAuthenticator;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Sends the response to a failed authentication after a delay, which slows down password guessing,
/// and then closes the connection.
public final class DelayedAuthenticationFailure {
    private DelayedAuthenticationFailure() {}

    /// @param response null to send none
    public static <S> CompletableFuture<S> respondAndClose(
            ClientConnection connection, SaslAuthenticator authenticator, @Nullable S response) {
        var future = new CompletableFuture<S>();
        connection.schedule(
                authenticator.failedAuthenticationDelayMs(),
                () -> {
                    future.complete(response);
                    connection.close();
                });
        return future;
    }
}
