package io.moldau.cli.link;

import static io.moldau.cli.link.LinkNode.eventually;

import io.moldau.broker.app.InProcessNodes;
import io.moldau.env.FreePorts;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.PairRole;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A cluster that the other one of its pair reaches only through a [PairProxy] for each node. The
/// nodes keep their ports across restarts.
final class ProxiedCluster implements AutoCloseable {
    final InProcessNodes nodes = new InProcessNodes();

    /// The clients of node 1.
    final LinkNode node;

    private final List<Map<String, String>> settings = new ArrayList<>();
    private final List<PairProxy> proxies = new ArrayList<>();

    ProxiedCluster(Path directory, int count, Map<String, String> overrides) throws IOException {
        for (int id = 1; id <= count; id++) {
            int pairPort = FreePorts.next();
            var clients = "PLAINTEXT://127.0.0.1:" + FreePorts.next();
            proxies.add(new PairProxy(pairPort));
            var own = new HashMap<>(overrides);
            own.put("log.dir", directory.resolve("node" + id).toString());
            own.put("listeners", clients + ",PAIR://127.0.0.1:" + pairPort);
            own.put("advertised.listeners", clients + ",PAIR://" + proxies.getLast().address());
            own.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,PAIR:PLAINTEXT");
            own.put("auto.create.topics.enable", "false");
            if (count > 1) {
                own.put("node.id", Integer.toString(id));
                own.putAll(nodes.joinSettings(id, count));
            }
            settings.add(own);
        }
        startAll();
        node = new LinkNode(nodes, 1);
    }

    void startAll() {
        int count = settings.size();
        nodes.startAll(count, id -> settings.get(id - 1));
        eventually().until(() -> count == 1 || nodes.areReady(count));
    }

    private String pairAddresses() {
        return String.join(",", proxies.stream().map(PairProxy::address).toList());
    }

    /// Makes this cluster the standby of the pair `dr`, and waits until it has caught up.
    void standByFor(ProxiedCluster primary) {
        node.run(
                "link create dr --standby --from %s --standby-address %s"
                        .formatted(primary.pairAddresses(), pairAddresses()));
        node.run("link status dr --wait");
    }

    void setConnected(ProxiedCluster other, boolean isConnected) throws IOException {
        for (var cluster : List.of(this, other)) {
            for (var proxy : cluster.proxies) {
                proxy.setCut(!isConnected);
            }
        }
    }

    /// Promotes this cluster by force, and waits until it has stored the ends of its copies.
    void promote() {
        node.run("link promote dr --force");
        node.awaitRole(PairRole.PRIMARY);
        eventually()
                .until(() ->
                        node.image().links().topics().values().stream()
                                .map(LinkedTopic::getOpened)
                                .allMatch(copy -> copy.getEndsCount() == copy.getPartitionCount()));
    }

    long bytesExchangedWith(ProxiedCluster other) {
        return proxies.stream().mapToLong(PairProxy::bytes).sum()
                + other.proxies.stream().mapToLong(PairProxy::bytes).sum();
    }

    @Override
    public void close() throws IOException {
        for (var proxy : proxies) {
            proxy.close();
        }
        node.close();
    }
}
