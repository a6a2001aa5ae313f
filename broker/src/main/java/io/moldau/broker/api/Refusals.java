package io.moldau.broker.api;

import io.moldau.broker.security.SaslLogin;
import java.util.concurrent.CompletableFuture;

/// Sends the response to a failed authentication after a delay, which slows down password guessing,
/// and then closes the connection.
final class Refusals {
    private Refusals() {}

    static <S> CompletableFuture<S> later(Connection connection, SaslLogin login, S answer) {
        var later = new CompletableFuture<S>();
        connection.schedule(
                login.refusalDelayMs(),
                () -> {
                    later.complete(answer);
                    connection.close();
                });
        return later;
    }
}
