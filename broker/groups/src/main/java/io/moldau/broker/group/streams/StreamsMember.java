package io.moldau.broker.group.streams;

import io.moldau.broker.group.history.RebalanceReason;
import io.moldau.broker.group.history.RebalanceReason.Kind;
import io.moldau.metadata.streams.MemberMetadata;
import io.moldau.metadata.streams.MemberTasks;
import io.moldau.metadata.streams.StreamsMemberImage;
import io.moldau.metadata.streams.TaskId;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The state of one member of a streams group. [StreamsMemberImage] describes the saved fields.
/// [StreamsMembers] changes those that it indexes: the metadata, the progress, and the assigned and
/// revoking tasks.
final class StreamsMember {
    static final long NEVER = Long.MAX_VALUE;

    final String id;
    MemberMetadata metadata;
    int epoch;
    int previousEpoch;
    MemberTasks assigned = MemberTasks.NONE;
    MemberTasks revoking = MemberTasks.NONE;
    final Map<TaskId, Integer> assignmentEpochs = new HashMap<>();
    MemberTasks planned = MemberTasks.NONE;
    MemberTasks target = MemberTasks.NONE;

    TaskProgress progress = TaskProgress.NONE;

    /// True if the member has reported offsets that this coordinator does not have. Members send
    /// only changes, so the offsets of an idle changelog would never arrive otherwise.
    boolean mustRepeatReport;

    /// True if offsets were dropped from a report; see [TaskProgress#with].
    boolean hasDroppedOffsets;

    /// The member's part of the [EndpointDirectory], or null if it must be computed.
    EndpointDirectory.@Nullable Entry endpointEntry;

    long sessionDeadlineMs = NEVER;
    long revocationDeadlineMs = NEVER;

    StreamsMember(String id, MemberMetadata metadata) {
        this.id = id;
        this.metadata = metadata;
    }

    /// @param id differs from the image's id if a static member has restarted
    static StreamsMember of(String id, StreamsMemberImage image) {
        var member = new StreamsMember(id, image.metadata());
        member.epoch = image.epoch();
        member.previousEpoch = image.previousEpoch();
        member.assigned = image.assigned();
        member.revoking = image.revoking();
        member.assignmentEpochs.putAll(image.assignmentEpochs());
        member.planned = image.planned();
        member.target = image.target();
        member.mustRepeatReport = image.metadata().reportsTaskOffsets();
        return member;
    }

    StreamsMemberImage toImage() {
        return new StreamsMemberImage(
                id,
                metadata,
                epoch,
                previousEpoch,
                assigned,
                revoking,
                // Map.copyOf takes quadratic time for the consecutive hash codes of tasks.
                Collections.unmodifiableMap(new HashMap<>(assignmentEpochs)),
                planned,
                target);
    }

    String processId() {
        return metadata.processId();
    }

    boolean sharesProcessWith(StreamsMember other) {
        return processId().equals(other.processId());
    }

    boolean hasLeftTemporarily() {
        return epoch == StreamsHeartbeat.LEAVING_TEMPORARILY;
    }

    /// Returns true if the member may be running the task in any role.
    boolean holds(TaskId task) {
        return assigned.contains(task) || revoking.contains(task);
    }

    /// Returns true if the member may be processing the task's records.
    boolean holdsActive(TaskId task) {
        return assignmentEpochs.containsKey(task);
    }

    /// Returns true if the member can process the task after a short restoration at most. Offsets
    /// count only once the member has acknowledged the replica, because those of an earlier replica
    /// stay in its report for a while.
    boolean hasCaughtUp(TaskId task, long acceptableLag) {
        if (holdsActive(task)) {
            return true;
        }
        var lag = progress.lag(task);
        return assigned.hasReplica(task)
                && progress.owned().hasReplica(task)
                && lag.isPresent()
                && lag.getAsLong() <= acceptableLag;
    }

    boolean isReconciled(int assignmentEpoch) {
        return epoch == assignmentEpoch && revoking.isEmpty() && assigned.equals(planned);
    }

    long deadlineMs() {
        return Math.min(sessionDeadlineMs, revocationDeadlineMs);
    }

    /// @param action completes a sentence whose subject is the member
    RebalanceReason reason(Kind kind, String action) {
        return new RebalanceReason(
                kind,
                id,
                metadata.clientId(),
                "%s (client %s %s) %s"
                        .formatted(id, metadata.clientId(), metadata.clientHost(), action));
    }
}
