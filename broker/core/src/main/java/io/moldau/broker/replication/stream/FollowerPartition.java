package io.moldau.broker.replication.stream;

import io.moldau.broker.shard.Shard;
import io.moldau.proto.replication.Update;
import java.nio.ByteBuffer;

/// The callbacks through which a follower partition receives the events of the stream to its
/// leader. They run on the partition's shard thread.
public interface FollowerPartition {
    /// May be called from any thread.
    Shard shard();

    /// Called when a stream to the leader's node is established. The partition may now send an open
    /// request on it.
    void onConnected(LeaderStream stream);

    /// Called when the stream has closed, after all of its earlier updates were delivered.
    void onDisconnected(LeaderStream stream);

    /// Delivers an update from the leader.
    ///
    /// @param handle the handle of the partition's open request
    /// @param records valid only until this method returns
    void onUpdate(LeaderStream stream, int handle, Update update, ByteBuffer records);

    /// Called when processing an update threw an exception. Applying later updates would leave a
    /// gap in the log.
    void onUpdateFailed(LeaderStream stream, int handle, RuntimeException cause);
}
