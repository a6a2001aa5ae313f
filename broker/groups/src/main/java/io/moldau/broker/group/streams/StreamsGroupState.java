package io.moldau.broker.group.streams;

import com.google.protobuf.ByteString;
import io.moldau.broker.group.history.RebalanceReason;
import io.moldau.broker.group.history.RebalanceReason.Kind;
import io.moldau.env.ExponentialBackoff;
import io.moldau.metadata.streams.StreamsGroupHeader;
import io.moldau.metadata.streams.StreamsGroupImage;
import io.moldau.metadata.streams.Topology;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.zip.CRC32C;
import org.apache.kafka.common.Uuid;

/// The state that the parts of a [StreamsGroup] share, and the transitions that several of them
/// use.
final class StreamsGroupState {
    private static final long DESCRIPTION_BACKOFF_MS = 30_000;
    private static final long DESCRIPTION_BACKOFF_MS_MAX = 3_600_000;

    final UnsavedChanges unsaved = new UnsavedChanges();
    final StreamsMembers members = new StreamsMembers(unsaved);
    final TaskAssignment assignment;
    StreamsGroupSettings settings;
    ResolvedTopology topology;
    ByteString description;
    long stateSinceMs;
    String shutdownRequestedBy;

    /// The hash of the inputs as of the last group epoch, and that of `topology` and `settings`.
    private long inputsHash;

    private long currentInputsHash;

    /// The ids of the topology's topics at the last heartbeat. They are not saved, because a topic
    /// that is created again with the same partition count changes only the epoch, and no task.
    private List<Uuid> lastTopicIds = List.of();

    /// If a deadline is extended, the timer still fires early, which costs one scan of the members.
    private long wakeAtMs = StreamsMember.NEVER;

    /// When a member is next asked for the topology description.
    private long descriptionDueMs;

    private final ExponentialBackoff descriptionBackoff =
            new ExponentialBackoff(DESCRIPTION_BACKOFF_MS, DESCRIPTION_BACKOFF_MS_MAX);

    StreamsGroupState(
            StreamsGroupImage image,
            ToIntFunction<String> partitionCounts,
            StreamsGroupSettings settings,
            long nowMs) {
        this.settings = settings;
        for (var saved : image.members().values()) {
            var member = StreamsMember.of(saved.memberId(), saved);
            members.add(member);
            restartTimeouts(member, nowMs);
        }
        assignment = new TaskAssignment(members, unsaved, image.header());
        topology = TopologyResolver.resolve(image.topology(), partitionCounts);
        description = image.description();
        descriptionDueMs = description.isEmpty() ? nowMs : StreamsMember.NEVER;
        stateSinceMs = image.header().stateTimestampMs();
        shutdownRequestedBy = image.header().shutdownRequestedBy();
        inputsHash = image.header().inputsHash();
        currentInputsHash = hashInputs();
    }

    StreamsGroupHeader header() {
        return new StreamsGroupHeader(
                assignment.groupEpoch(),
                assignment.assignmentEpoch(),
                stateSinceMs,
                inputsHash,
                shutdownRequestedBy);
    }

    // ---- topics and settings ----

    /// Prepares an empty group for its first member, whose topology replaces an earlier one.
    void onFirstMember(
            Topology joined,
            ToIntFunction<String> partitionCounts,
            Function<String, Uuid> topicIds,
            long nowMs) {
        if (joined.epoch() >= topology.topology().epoch() && !joined.equals(topology.topology())) {
            topology = TopologyResolver.resolve(joined, partitionCounts);
            description = ByteString.EMPTY;
            unsaved.markTopology();
        }
        currentInputsHash = hashInputs();
        lastTopicIds = idsOfTopics(topicIds);
        // If no task can run, the first rebalance records the cause.
        inputsHash = topology.isReady() ? currentInputsHash : ~currentInputsHash;
        stateSinceMs = nowMs;
        // The processors may have changed even if the topics have not.
        descriptionDueMs = nowMs;
        descriptionBackoff.reset();
        assignment.onFirstMember(settings.initialDelayMs(), nowMs);
    }

    /// Reads the current topics and settings.
    void refresh(
            ToIntFunction<String> partitionCounts,
            Function<String, Uuid> topicIds,
            StreamsGroupSettings current) {
        boolean hasChanged = !current.replicas().equals(settings.replicas());
        settings = current;
        if (!topology.isCurrent(partitionCounts)) {
            topology = TopologyResolver.resolve(topology.topology(), partitionCounts);
            members.onTopicsChanged();
            hasChanged = true;
        }
        if (hasChanged) {
            currentInputsHash = hashInputs();
        }
        var ids = idsOfTopics(topicIds);
        if (!lastTopicIds.isEmpty() && !ids.equals(lastTopicIds)) {
            inputsHash = ~currentInputsHash;
        }
        lastTopicIds = ids;
    }

    private List<Uuid> idsOfTopics(Function<String, Uuid> topicIds) {
        return topology.partitionCounts().keySet().stream().map(topicIds).toList();
    }

    boolean hasNewInputs() {
        return inputsHash != currentInputsHash;
    }

    /// Computes a new target if the members, the topics or the settings have changed and one is
    /// due.
    void assignIfDue(long nowMs) {
        if (hasNewInputs()) {
            inputsHash = currentInputsHash;
            var problem = topology.problem();
            assignment.invalidate(
                    RebalanceReason.of(
                            Kind.TOPICS,
                            problem == null
                                    ? "topics of the topology were created or changed, or"
                                            + " assignment settings changed"
                                    : "no task can run: " + problem.detail()));
        }
        assignment.assignIfDue(topology, settings, nowMs);
    }

    private long hashInputs() {
        var checksum = new CRC32C();
        var replicas = settings.replicas();
        var inputs =
                List.of(
                        topology.partitionCounts(),
                        replicas.standbys(),
                        replicas.warmups(),
                        replicas.acceptableLag(),
                        replicas.tags());
        checksum.update(inputs.toString().getBytes(StandardCharsets.UTF_8));
        return checksum.getValue();
    }

    // ---- members ----

    void remove(StreamsMember member, RebalanceReason reason, long nowMs) {
        members.remove(member);
        assignment.invalidate(reason);
        endShutdownIfComplete();
        if (members.isEmpty()) {
            stateSinceMs = nowMs;
            assignment.onEmpty(nowMs);
        }
    }

    /// Static members stay in the group after they have shut down, and must be able to start again.
    void endShutdownIfComplete() {
        if (!shutdownRequestedBy.isEmpty()
                && members.all().stream().allMatch(StreamsMember::hasLeftTemporarily)) {
            shutdownRequestedBy = "";
        }
    }

    /// Restarts the session timeout, and starts the rebalance timeout if a revocation has begun.
    void restartTimeouts(StreamsMember member, long nowMs) {
        member.sessionDeadlineMs = nowMs + settings.sessionTimeoutMs();
        if (!member.revoking.isEmpty() && member.revocationDeadlineMs == StreamsMember.NEVER) {
            member.revocationDeadlineMs = nowMs + member.metadata.rebalanceTimeoutMs();
        }
        wakeAtMs = Math.min(wakeAtMs, member.deadlineMs());
    }

    long wakeAtMs() {
        return Math.min(wakeAtMs, assignment.delayEndMs());
    }

    /// Removes the members whose deadline has passed, and ends the initial delay if it has elapsed.
    void onTimer(long nowMs) {
        wakeAtMs = StreamsMember.NEVER;
        for (var member : List.copyOf(members.all())) {
            if (member.deadlineMs() > nowMs) {
                wakeAtMs = Math.min(wakeAtMs, member.deadlineMs());
            } else {
                remove(member, timeoutReason(member, nowMs), nowMs);
                assignment.endRequest();
            }
        }
        if (assignment.delayEndMs() <= nowMs) {
            assignIfDue(nowMs);
            assignment.endRequest();
        }
    }

    private RebalanceReason timeoutReason(StreamsMember member, long nowMs) {
        return member.sessionDeadlineMs <= nowMs
                ? member.reason(
                        Kind.SILENT,
                        "timed out: no heartbeat for %s ms".formatted(settings.sessionTimeoutMs()))
                : member.reason(
                        Kind.STOPPED_POLLING,
                        "did not revoke its tasks within %s ms"
                                .formatted(member.metadata.rebalanceTimeoutMs()));
    }

    // ---- the topology description ----

    /// Returns true if the next response should request the description. One member is asked at a
    /// time, with a growing back-off, because a client may have the feature turned off.
    boolean takeDescriptionRequest(long nowMs) {
        if (nowMs < descriptionDueMs) {
            return false;
        }
        descriptionDueMs = nowMs + descriptionBackoff.nextDelayMs();
        return true;
    }

    void setDescription(ByteString received) {
        descriptionDueMs = StreamsMember.NEVER;
        if (!received.equals(description)) {
            description = received;
            unsaved.markDescription();
        }
    }
}
