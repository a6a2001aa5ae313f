package io.moldau.chaos.link;

import io.moldau.chaos.proxy.Impairment;
import io.moldau.chaos.proxy.ProxyLink;
import io.moldau.chaos.proxy.ProxyLink.ImpairmentHandle;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.BrokerProcess.Launch;
import io.moldau.chaos.run.ClusterProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// One cluster of a pair, with three nodes and a store. The other cluster reaches it through a
/// listener with proxies, so that their connection can be cut.
final class PairSite implements AutoCloseable {
    final ClusterProcess nodes;
    final LinkedCluster commands;

    private final String name;
    private final List<ProxyLink> proxies = new ArrayList<>();
    private final List<String> proxyAddresses = new ArrayList<>();

    PairSite(String name, Path directory) throws IOException {
        this.name = name;
        var store = Files.createDirectory(directory.resolve(name));
        nodes =
                AcceptanceSupport.cluster(
                        "pair-" + name, 3, (_, launch) -> configure(launch, store));
        commands = new LinkedCluster(nodes.bootstrap());
    }

    private Launch configure(Launch launch, Path store) {
        int port = AcceptanceSupport.freePort();
        int proxyPort = AcceptanceSupport.freePort();
        proxies.add(
                ProxyLink.open(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), proxyPort),
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), port)));
        proxyAddresses.add("127.0.0.1:" + proxyPort);
        return launch.withSecondListener("LINK://127.0.0.1:" + port)
                .withOverrides(
                        "advertised.listeners=PLAINTEXT://127.0.0.1:%s,LINK://127.0.0.1:%s"
                                .formatted(launch.port(), proxyPort),
                        "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,LINK:PLAINTEXT",
                        "remote.storage.url=" + store.toUri(),
                        "remote.log.manager.task.interval.ms=500",
                        "log.initial.task.delay.ms=0",
                        "log.retention.check.interval.ms=1000",
                        "log.cleaner.backoff.ms=1000",
                        "offsets.topic.num.partitions=3",
                        "transaction.state.log.num.partitions=3");
    }

    String linkAddress() {
        return String.join(",", proxyAddresses);
    }

    /// Impairs the connections that the other cluster opens to one node.
    ImpairmentHandle impair(int node, Impairment impairment) {
        return proxies.get(node - 1).impair(impairment);
    }

    /// Holds back all data of the other cluster, and resets its connections when that ends.
    ImpairmentHandle disconnect() {
        var handles = proxies.stream().map(proxy -> proxy.impair(Impairment.PARTITION)).toList();
        return () -> {
            handles.forEach(ImpairmentHandle::close);
            proxies.forEach(ProxyLink::reset);
        };
    }

    void startStoppedNodes() {
        var stopped = nodes.nodes().stream().filter(node -> !node.isAlive()).toList();
        stopped.forEach(BrokerProcess::launch);
        stopped.forEach(BrokerProcess::awaitServing);
    }

    @Override
    public void close() {
        try {
            nodes.close();
        } finally {
            proxies.forEach(ProxyLink::close);
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
