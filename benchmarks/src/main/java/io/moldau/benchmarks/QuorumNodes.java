package io.moldau.benchmarks;

import io.moldau.peer.PeerAddress;
import io.moldau.peer.PeerChannels;
import io.moldau.peer.PeerServer;
import io.moldau.quorum.Identity;
import io.moldau.quorum.Member;
import io.moldau.quorum.MetadataQuorum;
import io.moldau.quorum.QuorumConfig;
import io.moldau.quorum.QuorumConfig.Group;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/// The voters of one metadata quorum and their peer connections, all in this process.
record QuorumNodes(List<MetadataQuorum> all, List<PeerServer> servers, List<PeerChannels> channels)
        implements AutoCloseable {
    static final String CLUSTER = "measured";

    static QuorumNodes start(Path folder, int count) throws IOException {
        var servers = new ArrayList<PeerServer>();
        var channels = new ArrayList<PeerChannels>();
        var members = new ArrayList<Member>();
        for (int id = 1; id <= count; id++) {
            var anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
            var server = PeerServer.open(anyPort, Optional.empty());
            servers.add(server);
            channels.add(PeerChannels.open(Optional.empty()));
            members.add(
                    new Member(
                            id,
                            Identity.at(folder(folder, id)).directoryId(),
                            new PeerAddress("127.0.0.1", server.address().getPort())));
        }
        var starting =
                IntStream.rangeClosed(1, count)
                        .mapToObj(id ->
                                CompletableFuture.supplyAsync(
                                        () ->
                                                MetadataQuorum.start(
                                                        QuorumConfig.of(folder(folder, id), id)
                                                                .withGroup(
                                                                        new Group.Founding(
                                                                                CLUSTER, members))
                                                                .withPeers(
                                                                        servers.get(id - 1),
                                                                        channels.get(id - 1))
                                                                .withAddress(
                                                                        members.get(id - 1)
                                                                                .address())),
                                        task -> Thread.ofPlatform().start(task)))
                        .toList();
        return new QuorumNodes(
                starting.stream().map(CompletableFuture::join).toList(), servers, channels);
    }

    private static Path folder(Path parent, int id) {
        return parent.resolve("node-" + id);
    }

    @Override
    public void close() {
        all.forEach(MetadataQuorum::close);
        channels.forEach(PeerChannels::close);
        servers.forEach(PeerServer::close);
    }
}
