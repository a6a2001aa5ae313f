package io.moldau.chaos.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class S3ProxyStoreIT extends S3StoreContract {
    @Override
    S3Server newServer() {
        return S3Servers.s3Proxy("s3proxy-store");
    }

    /// A long chaos run would otherwise write gigabytes, and uploads would fall behind.
    @Test
    void theServerLogsNoDebugMessages() {
        assertThat(server.logFile()).content().contains(" INFO ").doesNotContain(" DEBUG ");
    }
}
