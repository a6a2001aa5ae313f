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
    private final Cluster cluster;
    private final Memory memory;
    private final Map<Key, Connection> open = new HashMap<>();

    /// @param node the index of the node
    record Key(String client, String user, int node) {}

    ClientConnections(Cluster cluster, Memory memory) {
        this.cluster = cluster;
        this.memory = memory;
    }

    /// @return the authentication error, or [Errors#NONE] if the connection can be used
    Errors connect(Key key) {
        if (open.containsKey(key)) {
            return Errors.NONE;
        }
        boolean isSasl = !key.user().equals(Step.SUPER_USER);
        var connection =
                new Connection(
                        (isSasl ? cluster.saslPorts() : cluster.ports()).get(key.node()),
                        key.client());
        var error = isSasl ? login(key.user()).authenticate(connection) : Errors.NONE;
        if (error == Errors.NONE) {
            open.put(key, connection);
        } else {
            connection.close();
        }
        return error;
    }

    private ScramLogin login(String user) {
        if (user.equals(Step.TOKEN)) {
            var token = memory.token(0);
            var password = Base64.getEncoder().encodeToString(token.hmac().array());
            return new ScramLogin(ScramMechanism.SCRAM_SHA_256, token.id(), password, true);
        }
        return new ScramLogin(
                UserSteps.mechanismOf(user), memory.onWire(user), UserSteps.PASSWORD, false);
    }

    /// The connection must be open already, unless it is a super user's.
    Connection get(Key key) {
        connect(key);
        return open.get(key);
    }

    void disconnect(Key key) {
        var connection = open.remove(key);
        if (connection != null) {
            connection.close();
        }
    }

    /// Closes the authenticated connections, so that the next requests use the current credentials.
    void disconnectUsers() {
        List.copyOf(open.keySet()).stream()
                .filter(key -> !key.user().equals(Step.SUPER_USER))
                .forEach(this::disconnect);
    }

    @Override
    public void close() {
        open.values().forEach(Connection::close);
    }
}
