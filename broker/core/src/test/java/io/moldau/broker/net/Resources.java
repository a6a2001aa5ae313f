package io.moldau.broker.net;

import io.moldau.env.MemoryAccount;

/// [SharedResources] for tests of one thread.
final class Resources {
    private Resources() {}

    static SharedResources withRequestBytesMax(long bytes) {
        return SharedResources.of(
                new MemoryAccount(bytes), new MemoryAccount(64 << 20), Runnable::run);
    }
}
