package io.moldau.chaos.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FreePortsTest {
    private static final Path GIVEN_AWAY = Path.of("/proc/sys/net/ipv4/ip_local_port_range");

    @Test
    void noConnectionGetsAPortBeforeItsServerHasIt() throws IOException {
        assumeTrue(Files.exists(GIVEN_AWAY), "the ephemeral port range is only available on Linux");
        var range = Files.readAllLines(GIVEN_AWAY).getFirst().split("\\s+", -1);
        int firstGivenAway = Integer.parseInt(range[0]);

        assertThat(Stream.generate(FreePorts::next).limit(100))
                .allSatisfy(port -> assertThat(port).isLessThan(firstGivenAway));
    }

    @Test
    void serversThatAreAllStartedLaterGetDifferentPorts() {
        assertThat(Stream.generate(FreePorts::next).limit(1_000)).doesNotHaveDuplicates();
    }

    @Test
    void aPortOnWhichSomebodyListensIsNotFree() {
        try (var somebody = Echo.anywhere()) {
            assertThat(FreePorts.isFree(somebody.port())).isFalse();
        }
    }
}
