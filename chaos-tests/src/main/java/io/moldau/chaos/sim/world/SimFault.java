package io.moldau.chaos.sim.world;

/// The faults that the simulation can inject. Each seed draws a subset, with a separate frequency
/// for each fault.
public enum SimFault {
    /// A process is killed. Its written data survives.
    KILL,
    /// A machine loses power. Some or all unsynced data is lost.
    POWER_LOSS,
    /// A node restarts with its logs truncated at random positions.
    TRUNCATION,
    /// A node restarts with an empty disk.
    DISK_LOSS,
    /// A node performs a controlled shutdown and restarts.
    SHUTDOWN,
    /// A process pauses, at times with a request that it has not read or a command that it has not
    /// sent. After it resumes, these may run before it has applied newer metadata.
    PAUSE,
    /// The link between two nodes is cut in one or both directions.
    PARTITION,
    /// A node is isolated from the quorum. It can neither receive metadata nor reach the
    /// controller.
    ISOLATION,
    /// A replication stream breaks. The two sides detect this at different times.
    STREAM_FAILURE,
    /// Network messages are delayed.
    DELAY,
    /// Metadata updates reach nodes late.
    LAG,
    /// A metadata command or its response is lost.
    COMMAND_LOSS,
    /// A metadata command is committed a second time, much later.
    COMMAND_DUPLICATE,
    /// The controller fails over to another node, which starts from the metadata alone.
    CONTROLLER_CHANGE,
    /// A live node is fenced.
    FENCING,
    /// A preferred leader election is triggered.
    ELECTION,
    /// An operator or the topic configuration triggers an unclean leader election. Acknowledged
    /// records may be lost, but the remaining records must be identical on all replicas.
    UNCLEAN_ELECTION,
    /// The topic is deleted and recreated with the same name.
    RECREATION,
    /// `min.insync.replicas` is raised and lowered for the topic and the cluster. A per-node value
    /// is also set, and must have no effect.
    MIN_ISR,
    /// A partition reassignment is started or cancelled.
    REASSIGNMENT,
    /// Records are deleted from the start of a log.
    DELETION,
    /// A node's clock runs fast or slow.
    CLOCK,
    /// A process crashes repeatedly, soon after each start.
    CRASH_LOOP,
    /// A disk's syncs are slow.
    SLOW_DISK,
    /// Syncs fail, and the data that they cover may be lost. The node takes its replicas offline
    /// until the disk works again.
    FAILED_SYNC,
    /// A disk becomes full in the middle of a write. Space is freed later.
    FULL_DISK,
    /// A bit flips in durable records. A scrub detects it eventually.
    BIT_ROT,
    /// A lagging node catches up from a metadata snapshot.
    SNAPSHOT,
    /// A client's connection breaks, and its in-flight messages are lost.
    DROP,
    /// A client's request is delivered late and out of order, and usually also in time.
    DUPLICATE,
    /// The coordinator of a group or of the transactions is killed, paused, isolated or fenced.
    COORDINATOR,
    /// A group member crashes without leaving the group, and a new process replaces it.
    MEMBER_CRASH,
    /// A group member pauses and later resumes.
    MEMBER_PAUSE,
    /// A group member leaves the group, and a new process replaces it.
    MEMBER_LEAVE,
    /// Retention limits change for the topic, the cluster or a single node.
    RETENTION,
    /// A second topic that transactions write to is deleted and created again.
    TOPIC_DELETION,
    /// A data disk hangs. The node's shards and disk executors stop, while it sends heartbeats and
    /// applies metadata.
    HUNG_DISK,
    /// A data disk is so slow that the node's shards wait for it nearly all the time.
    SLOW_WRITES,
    /// A metadata disk hangs. The node applies no metadata, while it sends heartbeats and its
    /// shards run.
    HUNG_METADATA_DISK,
    /// A data disk has enough free space for replication, but not for producers.
    LOW_DISK,
    /// A node runs a tenth of the time, in intervals that are too short for its session to expire.
    SLOW_NODE,
    /// All nodes are slow at once.
    SLOW_CLUSTER,
    /// A machine stops responding without resetting its connections, and restarts later.
    VANISHED_MACHINE,
    /// All nodes of a rack are killed, often for so long that the balancer restores their replicas.
    RACK_LOSS,
    /// A running node's log directory is unmounted, or replaced with a copy. The node is killed
    /// later, and restarts with the original.
    SWAPPED_DISK,
    /// The object store responds slowly.
    STORE_DELAY,
    /// The object store is unreachable. Writes time out, and some take effect later.
    STORE_OUTAGE,
    /// Single requests to the object store time out, and some writes take effect later.
    STORE_FAILURE,
    /// A read from the object store returns wrong bytes.
    STORE_CORRUPTION,
    /// The local retention of the tiered topic changes, or its uploads are paused or resumed.
    LOCAL_RETENTION,
    /// Tiered storage is disabled, which deletes the remote records, and is enabled again.
    TIERING_DISABLED,

    /// All machines lose power at once, each with a loss of its own, and return in any order. A
    /// synced topic must lose nothing. In a cached one, an acknowledged record must survive if a
    /// replica that answers still has it.
    POWER_CUT
}
