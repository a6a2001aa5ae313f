package io.moldau.env;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FreePortsTest {
    private static final Path EPHEMERAL_RANGE_FILE =
            Path.of("/proc/sys/net/ipv4/ip_local_port_range");

    @Test
    void portsAreBelowTheEphemeralRange() throws IOException {
        assumeTrue(
                Files.exists(EPHEMERAL_RANGE_FILE),
                "the ephemeral port range is only available on Linux");
        var range = Files.readAllLines(EPHEMERAL_RANGE_FILE).getFirst().split("\\s+", -1);
        int firstEphemeral = Integer.parseInt(range[0]);

        assertThat(Stream.generate(FreePorts::next).limit(100))
                .allSatisfy(port -> assertThat(port).isLessThan(firstEphemeral));
    }

    @Test
    void returnsDistinctPortsBeforeAnyIsBound() {
        assertThat(Stream.generate(FreePorts::next).limit(1_000)).doesNotHaveDuplicates();
    }

    @Test
    void aBoundPortIsNotFree() throws IOException {
        try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThat(FreePorts.isFree(server.getLocalPort())).isFalse();
        }
    }
}
