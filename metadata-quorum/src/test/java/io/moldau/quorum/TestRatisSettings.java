package io.moldau.quorum;

import io.moldau.quorum.common.QuorumConfig;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.util.TimeDuration;

/// Settings for tests that send a Ratis server its messages themselves.
final class TestRatisSettings {
    private TestRatisSettings() {}

    /// A vote waits for the election timer's thread to end. If a test votes while it holds Ratis's
    /// lock, a timer that has expired and needs that lock causes a deadlock.
    static RaftProperties withoutElections(QuorumConfig config) {
        var properties = RatisSettings.of(config, false);
        Rpc.setFirstElectionTimeoutMin(properties, TimeDuration.ONE_DAY);
        Rpc.setFirstElectionTimeoutMax(properties, TimeDuration.ONE_DAY);
        Rpc.setTimeoutMin(properties, TimeDuration.ONE_DAY);
        Rpc.setTimeoutMax(properties, TimeDuration.ONE_DAY);
        return properties;
    }
}
