package io.moldau.quorum;

import io.moldau.quorum.common.QuorumConfig;
import io.moldau.quorum.replication.RaftTransport;
import io.moldau.quorum.submit.CommandSubmitter;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.server.RaftServerConfigKeys.Snapshot;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/// The Ratis configuration. Every relevant setting is set explicitly.
final class RatisSettings {
    /// The threads that write a follower's appends and complete them. Only one of them at a time
    /// can wait for the log.
    static final int SERVER_THREADS = 4;

    private static final TimeDuration ONE_DAY = TimeDuration.valueOf(1, TimeUnit.DAYS);

    private RatisSettings() {}

    /// @param alone whether this node knows of no other quorum member
    static RaftProperties of(QuorumConfig config, boolean alone) {
        var properties = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(properties, List.of(config.dir().toFile()));
        storage(properties);
        timing(properties, config.timeouts(), alone);
        threads(properties);
        properties.set(RaftConfigKeys.Rpc.TYPE_KEY, RaftTransport.class.getName());
        return properties;
    }

    private static void storage(RaftProperties properties) {
        // Small segments, because purging deletes whole segments and the open one is kept in
        // memory.
        Log.setSegmentSizeMax(properties, SizeInBytes.valueOf("4MB"));
        Log.setPreallocatedSize(properties, SizeInBytes.valueOf("1MB"));
        Log.setSegmentCacheNumMax(properties, 2);
        Log.setSegmentCacheSizeMax(properties, SizeInBytes.valueOf("8MB"));
        Log.Appender.setBufferByteLimit(
                properties, SizeInBytes.valueOf(CommandSubmitter.MAX_LARGE_ENTRY_BYTES));
        Log.setWriteBufferSize(
                properties,
                SizeInBytes.valueOf(CommandSubmitter.MAX_LARGE_ENTRY_BYTES + 64 * 1024));
        // Otherwise Ratis follows every entry with a metadata entry for the commit index, which
        // every node writes and syncs. RaftLink sends the commit index instead.
        Log.setLogMetadataEnabled(properties, false);
        // The calling thread writes the append. SyncedAppends serializes the callers, and keeps a
        // repeated append from being acknowledged before its sync.
        Log.setAppendEntriesComposeEnabled(properties, false);
        // A full queue of the log writer blocks the appending thread, which on a follower is the
        // event loop of the inter-node port. A leader sends far less than the byte limit before
        // it waits for a response. On the leader, Ratis accepts at most 64 MB that are not yet
        // applied. Its queue must never be full, because the appending thread would wait with the
        // lock that the log writer needs to commit.
        Log.setQueueByteLimit(properties, SizeInBytes.valueOf("128MB"));
        Log.setQueueElementLimit(properties, Integer.MAX_VALUE);
        Log.setPurgeGap(properties, 1);
        Log.setPurgeUptoSnapshotIndex(properties, true);
        // Partial writes have already been truncated. Any other corruption must not be ignored.
        Log.setCorruptionPolicy(properties, Log.CorruptionPolicy.EXCEPTION);

        // Each chunk is one call, so it must be below the inter-node message size limit.
        Log.Appender.setSnapshotChunkSizeMax(properties, SizeInBytes.valueOf("4MB"));

        // SnapshotSchedule decides when to write a snapshot.
        Snapshot.setAutoTriggerEnabled(properties, false);
        Snapshot.setCreationGap(properties, 1);

        // A clean shutdown and a crash recover the same way: from the last snapshot and the log
        // after it.
        Snapshot.setTriggerWhenStopEnabled(properties, false);
        RaftServerConfigKeys.RetryCache.setExpiryTime(
                properties, TimeDuration.valueOf(10, TimeUnit.SECONDS));
    }

    private static void timing(
            RaftProperties properties, QuorumConfig.Timeouts timeouts, boolean alone) {
        long maxMs = timeouts.electionMsMax();
        Rpc.setTimeoutMin(
                properties, TimeDuration.valueOf(timeouts.electionMs(), TimeUnit.MILLISECONDS));
        Rpc.setTimeoutMax(properties, TimeDuration.valueOf(maxMs, TimeUnit.MILLISECONDS));
        Rpc.setFirstElectionTimeoutMin(
                properties, TimeDuration.valueOf(alone ? 1 : 150, TimeUnit.MILLISECONDS));
        Rpc.setFirstElectionTimeoutMax(
                properties, TimeDuration.valueOf(alone ? 5 : 300, TimeUnit.MILLISECONDS));
        // By default Ratis steps down after a JVM pause, and closes itself after a pause of a
        // minute. A single node has no other voter to step down for.
        RaftServerConfigKeys.setCloseThreshold(properties, ONE_DAY);
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(
                properties,
                TimeDuration.valueOf(
                        alone ? Math.max(10_000, maxMs) : maxMs, TimeUnit.MILLISECONDS));
    }

    private static void threads(RaftProperties properties) {
        // Otherwise each pool has as many threads as the machine has cores.
        RaftServerConfigKeys.ThreadPool.setProxyCached(properties, true);
        RaftServerConfigKeys.ThreadPool.setClientCached(properties, true);
        // A cached pool would start a thread for each append that one sync completes.
        RaftServerConfigKeys.ThreadPool.setServerCached(properties, false);
        RaftServerConfigKeys.ThreadPool.setServerSize(properties, SERVER_THREADS);
        RaftServerConfigKeys.DataStream.setAsyncRequestThreadPoolSize(properties, 1);
        RaftServerConfigKeys.DataStream.setAsyncWriteThreadPoolSize(properties, 1);
    }
}
