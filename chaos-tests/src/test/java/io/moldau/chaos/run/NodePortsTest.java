package io.moldau.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodePortsTest {
    private static IntStream listeners(NodePorts ports, int nodes) {
        return IntStream.rangeClosed(1, nodes)
                .flatMap(id ->
                        IntStream.of(
                                ports.client(id),
                                ports.peer(id),
                                ports.admin(id),
                                ports.secure(id)));
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 10, 11, 25})
    void everyListenerHasItsOwnPort(int nodes) {
        try (var ports = NodePorts.reserve(nodes)) {
            assertThat(listeners(ports, nodes))
                    .doesNotHaveDuplicates()
                    .doesNotContain(ports.base());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 25, 100})
    void anotherRunDoesNotTakeThePortsOfStoppedNodes(int nodes) {
        try (var first = NodePorts.reserve(nodes);
                var second = NodePorts.reserve(3)) {
            assertThat(IntStream.concat(listeners(first, nodes), listeners(second, 3)))
                    .doesNotHaveDuplicates();
        }
    }
}
