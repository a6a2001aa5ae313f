package io.moldau.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.HostPort;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalhostListenerTest {
    @Test
    void servesEachIpVersionThatTheLoopbackInterfaceHas(@TempDir Path data) throws Exception {
        boolean hasIpv6 = NetworkInterface.getByInetAddress(InetAddress.ofLiteral("::1")) != null;
        var settings = Map.of("listeners", "PLAINTEXT://localhost:0", "log.dir", data.toString());

        try (var node = InProcessNodes.startNode(settings)) {
            for (var host : hasIpv6 ? List.of("127.0.0.1", "::1") : List.of("127.0.0.1")) {
                var address = new HostPort(host, node.listeners().getFirst().port()).toString();
                try (var admin =
                        Admin.create(
                                Map.of(
                                        "bootstrap.servers",
                                        address,
                                        "default.api.timeout.ms",
                                        30_000))) {
                    assertThat(admin.describeCluster().clusterId().get())
                            .isEqualTo(node.clusterId());
                }
            }
        }
    }
}
