package io.moldau.quorum;

import io.moldau.quorum.common.QuorumConfig;
import java.nio.file.Path;

/// Variants of [QuorumConfig] for tests.
final class QuorumConfigs {
    private QuorumConfigs() {}

    /// Like [QuorumConfig#of], with a snapshot after every `entries` entries.
    static QuorumConfig withSnapshotsEvery(int entries, Path dir, int nodeId) {
        var base = QuorumConfig.of(dir, nodeId);
        return new QuorumConfig(
                dir,
                nodeId,
                base.group(),
                base.server(),
                base.channels(),
                base.address(),
                entries,
                base.timeouts(),
                base.guard());
    }
}
