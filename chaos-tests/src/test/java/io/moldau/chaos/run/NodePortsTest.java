package io.moldau.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodePortsTest {
    @ParameterizedTest
    @ValueSource(ints = {3, 10, 11, 25})
    void everyListenerHasItsOwnPort(int nodes) {
        var ports = NodePorts.findFree(nodes);

        var all =
                IntStream.rangeClosed(1, nodes)
                        .flatMap(id ->
                                IntStream.of(
                                        ports.client(id),
                                        ports.peer(id),
                                        ports.admin(id),
                                        ports.secure(id)));

        assertThat(all).doesNotHaveDuplicates();
    }
}
