package io.moldau.benchmarks;

import io.moldau.env.HostPort;
import io.moldau.peer.PeerChannels;
import io.moldau.peer.PeerServer;
import io.moldau.quorum.MetadataQuorum;
import io.moldau.quorum.common.QuorumConfig;
import io.moldau.quorum.common.QuorumConfig.Group;
import io.moldau.quorum.common.QuorumMember;
import io.moldau.quorum.ratis.QuorumIdentity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/// The voters of one metadata quorum and their peer connections, all in this process.
record QuorumNodes(List<MetadataQuorum> all, List<PeerServer> servers, List<PeerChannels> channels)
        implements AutoCloseable {
    static final String CLUSTER = "measured";

    static QuorumNodes start(Path directory, int count) throws IOException {
        var servers = new ArrayList<PeerServer>();
        var channels = new ArrayList<PeerChannels>();
        var members = new ArrayList<QuorumMember>();
        for (int id = 1; id <= count; id++) {
            var anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
            var server = PeerServer.open(anyPort, Optional.empty());
            servers.add(server);
            channels.add(PeerChannels.open(Optional.empty()));
            members.add(
                    new QuorumMember(
                            id,
                            QuorumIdentity.readOrCreate(nodeDirectory(directory, id)).directoryId(),
                            new HostPort("127.0.0.1", server.address().getPort())));
        }
        var starting = new ArrayList<CompletableFuture<MetadataQuorum>>();
        Executor newThread = task -> Thread.ofPlatform().start(task);
        for (int id = 1; id <= count; id++) {
            var config =
                    QuorumConfig.of(nodeDirectory(directory, id), id)
                            .withGroup(new Group.Bootstrapping(CLUSTER, members))
                            .withPeers(servers.get(id - 1), channels.get(id - 1))
                            .withAddress(members.get(id - 1).address());
            starting.add(
                    CompletableFuture.supplyAsync(() -> MetadataQuorum.start(config), newThread));
        }
        return new QuorumNodes(
                starting.stream().map(CompletableFuture::join).toList(), servers, channels);
    }

    private static Path nodeDirectory(Path parent, int id) {
        return parent.resolve("node-" + id);
    }

    @Override
    public void close() {
        all.forEach(MetadataQuorum::close);
        channels.forEach(PeerChannels::close);
        servers.forEach(PeerServer::close);
    }
}
