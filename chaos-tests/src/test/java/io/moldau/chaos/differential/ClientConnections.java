package io.moldau.chaos.differential;

import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/// The connections of one sequence's clients to one cluster. Each is opened, and authenticated if
/// it has a user, when it is first used.
final class ClientConnections implements AutoCloseable {
    private final ComparedCluster cluster;
    private final SequenceState state;
    private final Map<Key, RawClientConnection> open = new HashMap<>();

    /// @param node the index of the node
    record Key(String client, String user, int node) {}

    ClientConnections(ComparedCluster cluster, SequenceState state) {
        this.cluster = cluster;
        this.state = state;
    }

    /// @return the authentication error, or [Errors#NONE] if the connection can be used
    Errors connect(Key key) {
        if (open.containsKey(key)) {
            return Errors.NONE;
        }
        boolean isSasl = !key.user().equals(RequestStep.SUPER_USER);
        var connection =
                new RawClientConnection(
                        (isSasl ? cluster.saslPorts() : cluster.ports()).get(key.node()),
                        key.client());
        var error = isSasl ? scramClient(key.user()).authenticate(connection) : Errors.NONE;
        if (error == Errors.NONE) {
            open.put(key, connection);
        } else {
            connection.close();
        }
        return error;
    }

    private ScramTestClient scramClient(String user) {
        if (user.equals(RequestStep.TOKEN)) {
            var token = state.token(0);
            var password = Base64.getEncoder().encodeToString(token.hmac().array());
            return new ScramTestClient(ScramMechanism.SCRAM_SHA_256, token.id(), password, true);
        }
        return new ScramTestClient(
                UserSteps.mechanismOf(user), state.onWire(user), UserSteps.PASSWORD, false);
    }

    /// The connection must be open already, unless it is a super user's.
    RawClientConnection get(Key key) {
        connect(key);
        return open.get(key);
    }

    void disconnect(Key key) {
        var connection = open.remove(key);
        if (connection != null) {
            connection.close();
        }
    }

    /// Closes the client's connections to the same node as other users.
    void disconnectOthers(Key key) {
        List.copyOf(open.keySet()).stream()
                .filter(other ->
                        !other.equals(key)
                                && other.client().equals(key.client())
                                && other.node() == key.node())
                .forEach(this::disconnect);
    }

    /// Closes the authenticated connections, so that the next requests use the current credentials.
    void disconnectUsers() {
        List.copyOf(open.keySet()).stream()
                .filter(key -> !key.user().equals(RequestStep.SUPER_USER))
                .forEach(this::disconnect);
    }

    @Override
    public void close() {
        open.values().forEach(RawClientConnection::close);
    }
}
