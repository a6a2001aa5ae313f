package io.moldau.cli.dev.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class PortReservationsTest {
    @Test
    void unboundPortStaysReservedUntilItIsReleased() {
        try (var second = new PortReservations()) {
            int port;
            try (var first = new PortReservations()) {
                port = first.reserve(0);

                assertThat(PortReservations.isFree(port)).isTrue();
                assertThatThrownBy(() -> second.reserve(port)).hasMessageContaining("is in use");
            }
            assertThat(second.reserve(port)).isEqualTo(port);
        }
    }
}
