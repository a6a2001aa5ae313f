package io.moldau.broker.traffic;

import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/// Receives the events of client connections, for metrics that a node collects only on demand. It
/// is called on the connections' event loops and must not block.
public interface ClientObserver {
    ClientObserver NONE = new ClientObserver() {};

    enum ConnectionEvent {
        OPENED,
        AUTHENTICATED,
        AUTHENTICATION_FAILED,
        CLOSED
    }

    default void onConnection(String listener, ConnectionEvent event) {}

    default void onStarted(String listener, ApiKeys api, short version, int requestBytes) {}

    /// Called when the handler of a started request has completed.
    default void onCompleted(ApiKeys api, long throttleMs) {}

    default void onResponse(String listener, ApiKeys api, ApiMessage response, long bytes) {}
}
