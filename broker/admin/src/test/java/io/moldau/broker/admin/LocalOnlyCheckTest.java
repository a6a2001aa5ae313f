package io.moldau.broker.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import org.junit.jupiter.api.Test;

class LocalOnlyCheckTest {
    private static final InetAddress LOCAL_ADDRESS = InetAddress.ofLiteral("192.0.2.1");

    @Test
    void treatsLoopbackAndTheServersOwnAddressAsLocal() {
        assertThat(LocalOnlyCheck.isLocal(InetAddress.ofLiteral("127.0.0.1"), LOCAL_ADDRESS))
                .isTrue();
        assertThat(LocalOnlyCheck.isLocal(InetAddress.ofLiteral("::1"), LOCAL_ADDRESS)).isTrue();
        assertThat(LocalOnlyCheck.isLocal(LOCAL_ADDRESS, LOCAL_ADDRESS)).isTrue();
        assertThat(LocalOnlyCheck.isLocal(InetAddress.ofLiteral("192.0.2.2"), LOCAL_ADDRESS))
                .isFalse();
    }
}
