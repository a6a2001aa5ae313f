package io.moldau.metadata;

/// The address at which a node accepts connections from the other nodes of its cluster.
public record NodeAddress(String host, int port) {
    @Override
    public String toString() {
        return host + ":" + port;
    }
}
