package io.moldau.broker.group.streams;

import static io.moldau.broker.group.streams.StreamsHeartbeatResult.rejected;

import io.moldau.broker.group.history.RebalanceReason.Kind;
import io.moldau.broker.text.NameLists;
import io.moldau.metadata.streams.MemberMetadata;
import io.moldau.metadata.streams.MemberTasks;
import io.moldau.metadata.streams.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse.Status;
import org.jspecify.annotations.Nullable;

/// Validates and processes the heartbeats of one streams group. A rejected heartbeat changes no
/// saved state.
final class StreamsHeartbeatProcessor {

    /// The limit for all members. With [TopologyResolver#TASKS_MAX] it keeps a save of the whole
    /// group below the size limit of a metadata command.
    private static final long GROUP_BYTES_MAX = 3 << 20;

    private final StreamsGroupState state;
    private final StreamsMembers members;
    private final TaskAssignment assignment;
    private final TaskReconciler reconciler;

    StreamsHeartbeatProcessor(StreamsGroupState state) {
        this.state = state;
        this.members = state.members;
        this.assignment = state.assignment;
        this.reconciler = new TaskReconciler(members, state.unsaved);
    }

    /// The state outside the group, which it reads only for a heartbeat that it accepts.
    ///
    /// @param topicIds returns the zero id for a topic that does not exist
    /// @param spareOffsets see [ReportedOffsetBudget#spare()]
    record Inputs(
            ToIntFunction<String> partitionCounts,
            Function<String, Uuid> topicIds,
            StreamsGroupSettings settings,
            long spareOffsets) {}

    StreamsHeartbeatResult process(StreamsHeartbeat heartbeat, Inputs inputs, long nowMs) {
        if (heartbeat.isJoining()) {
            return onJoin(heartbeat, inputs, nowMs);
        }
        var instanceId = heartbeat.update().instanceId();
        var member =
                instanceId == null
                        ? members.get(heartbeat.memberId())
                        : members.byInstanceId(instanceId);
        if (member == null) {
            return rejected(
                    Errors.UNKNOWN_MEMBER_ID, "The member is not in the group and must rejoin.");
        }
        if (!member.id.equals(heartbeat.memberId())) {
            return rejected(
                    Errors.FENCED_INSTANCE_ID,
                    "The instance id %s is in use by %s.".formatted(instanceId, member.id));
        }
        return heartbeat.memberEpoch() < 0
                ? onLeave(member, heartbeat, nowMs)
                : onRegularHeartbeat(member, heartbeat, inputs, nowMs);
    }

    // ---- joining and leaving ----

    private StreamsHeartbeatResult onJoin(StreamsHeartbeat heartbeat, Inputs inputs, long nowMs) {
        var topology = Objects.requireNonNull(heartbeat.topology());
        var staticMember = members.byInstanceId(heartbeat.update().instanceId());
        var member = staticMember == null ? members.get(heartbeat.memberId()) : staticMember;
        var metadata = heartbeat.applyTo(member == null ? null : member.metadata);
        var rejection =
                validateJoin(heartbeat, member, topology, inputs.settings().maxSize())
                        .or(() -> validateSize(heartbeat, metadata));
        if (rejection.isPresent()) {
            return rejection.get();
        }
        state.refresh(inputs.partitionCounts(), inputs.topicIds(), inputs.settings());
        if (member == null) {
            if (members.isEmpty()) {
                state.onFirstMember(topology, inputs.partitionCounts(), inputs.topicIds(), nowMs);
            }
            member = new StreamsMember(heartbeat.memberId(), metadata);
            members.add(member);
            assignment.invalidate(member.reason(Kind.JOINED, "joined"));
        } else {
            member = withId(member, heartbeat.memberId());
            update(member, metadata);
            releaseUnusableTasks(member);
        }
        members.setProgress(member, TaskProgress.NONE);
        member.mustRepeatReport = false;
        member.hasDroppedOffsets = false;
        return reconcile(member, heartbeat, inputs.spareOffsets(), nowMs);
    }

    private Optional<StreamsHeartbeatResult> validateJoin(
            StreamsHeartbeat heartbeat,
            @Nullable StreamsMember member,
            Topology topology,
            int maxSize) {
        if (member == null && members.size() >= maxSize) {
            return Optional.of(
                    rejected(
                            Errors.GROUP_MAX_SIZE_REACHED,
                            "The group has reached its maximum size of %s members."
                                    .formatted(members.size())));
        }
        if (member != null
                && !member.id.equals(heartbeat.memberId())
                && (!member.hasLeftTemporarily() || members.get(heartbeat.memberId()) != null)) {
            return Optional.of(
                    rejected(
                            Errors.UNRELEASED_INSTANCE_ID,
                            "The instance id %s is in use by %s."
                                    .formatted(heartbeat.update().instanceId(), member.id)));
        }
        var current = state.topology.topology();
        if (!members.isEmpty()
                && topology.epoch() >= current.epoch()
                && !topology.equals(current)) {
            return Optional.of(
                    rejected(
                            Errors.INVALID_REQUEST,
                            "The topology differs from that of the group's members. Stop all"
                                    + " instances of the application, wait until the group is empty,"
                                    + " and then start the new version."));
        }
        return Optional.empty();
    }

    private Optional<StreamsHeartbeatResult> validateSize(
            StreamsHeartbeat heartbeat, MemberMetadata metadata) {
        long bytes = heartbeat.memberId().length() + metadata.sizeBytes();
        var known =
                metadata.instanceId() == null
                        ? members.get(heartbeat.memberId())
                        : members.byInstanceId(metadata.instanceId());
        long growth =
                known == null ? bytes : bytes - known.id.length() - known.metadata.sizeBytes();
        if (growth > 0 && members.metadataBytes() + growth > GROUP_BYTES_MAX) {
            return Optional.of(
                    rejected(
                            Errors.GROUP_MAX_SIZE_REACHED,
                            "The ids, endpoints and tags of the group's members would exceed the limit of %s bytes."
                                    .formatted(GROUP_BYTES_MAX)));
        }
        return bytes <= StreamsHeartbeat.MEMBER_BYTES_MAX
                ? Optional.empty()
                : Optional.of(
                        rejected(
                                Errors.INVALID_REQUEST,
                                "The member's ids, endpoint and tags have %s bytes, more than the limit of %s."
                                        .formatted(bytes, StreamsHeartbeat.MEMBER_BYTES_MAX)));
    }

    /// A static member that has restarted has a new member id, and keeps its tasks.
    private StreamsMember withId(StreamsMember member, String memberId) {
        if (member.id.equals(memberId)) {
            return member;
        }
        var replacement = StreamsMember.of(memberId, member.toImage());
        members.remove(member);
        members.add(replacement);
        assignment.findPendingMoves();
        return replacement;
    }

    /// A member that rejoins runs no task. If it is in another process now, it cannot resume the
    /// tasks that other members of that process hold.
    private void releaseUnusableTasks(StreamsMember member) {
        var usable = TasksBuilder.of(member.assigned);
        for (var task : member.assigned.all()) {
            if (members.holders(task).stream()
                    .anyMatch(other -> !other.equals(member) && other.sharesProcessWith(member))) {
                usable.remove(task);
            }
        }
        members.setTasks(member, usable.build(), member.revoking, member.epoch);
    }

    private StreamsHeartbeatResult onLeave(
            StreamsMember member, StreamsHeartbeat heartbeat, long nowMs) {
        recordShutdownRequest(member, heartbeat);
        if (heartbeat.memberEpoch() == StreamsHeartbeat.LEAVING_TEMPORARILY) {
            // The member keeps its tasks until its session times out.
            members.setTasks(member, member.assigned, MemberTasks.NONE, member.epoch);
            member.epoch = StreamsHeartbeat.LEAVING_TEMPORARILY;
            member.previousEpoch = 0;
            member.assignmentEpochs.replaceAll((_, _) -> 0);
            members.setProgress(member, TaskProgress.NONE);
            state.unsaved.mark(member.id);
            state.endShutdownIfComplete();
        } else {
            state.remove(
                    member,
                    member.reason(
                            Kind.LEFT,
                            heartbeat.requestsShutdown()
                                    ? "left and requested the application's shutdown"
                                    : "left"),
                    nowMs);
        }
        return new StreamsHeartbeatResult(
                Errors.NONE, "", member.id, heartbeat.memberEpoch(), null);
    }

    // ---- regular heartbeats ----

    private StreamsHeartbeatResult onRegularHeartbeat(
            StreamsMember member, StreamsHeartbeat heartbeat, Inputs inputs, long nowMs) {
        var owned = heartbeat.tasks().owned();
        // A member that has missed a response repeats its previous epoch, with all of its tasks.
        boolean hasMissedResponse =
                heartbeat.memberEpoch() == member.previousEpoch
                        && owned != null
                        && owned.all().stream().allMatch(member::holds);
        if (heartbeat.memberEpoch() != member.epoch && !hasMissedResponse) {
            return rejected(
                    Errors.FENCED_MEMBER_EPOCH,
                    "The member epoch is %s, but the request has epoch %s; the member must rejoin."
                            .formatted(member.epoch, heartbeat.memberEpoch()));
        }
        state.refresh(inputs.partitionCounts(), inputs.topicIds(), inputs.settings());
        var metadata = heartbeat.applyTo(member.metadata);
        var rejection =
                validateOwnedTasks(member, owned).or(() -> validateSize(heartbeat, metadata));
        if (rejection.isPresent()) {
            return rejection.get();
        }
        boolean lacksReport = member.mustRepeatReport && !heartbeat.tasks().isComplete();
        member.mustRepeatReport = false;
        if (lacksReport) {
            // After any error, a client sends all fields again.
            state.restartTimeouts(member, nowMs);
            return rejected(
                    Errors.COORDINATOR_LOAD_IN_PROGRESS,
                    "The coordinator needs the member's task offsets again.");
        }
        update(member, metadata);
        return reconcile(member, heartbeat, inputs.spareOffsets(), nowMs);
    }

    private Optional<StreamsHeartbeatResult> validateOwnedTasks(
            StreamsMember member, @Nullable MemberTasks owned) {
        if (owned == null || !state.topology.isReady()) {
            return Optional.empty();
        }
        // A member may still hold a task of a topic that was recreated with fewer partitions.
        return owned.all().stream()
                .filter(task -> !state.topology.contains(task) && !member.holds(task))
                .findFirst()
                .map(task ->
                        rejected(
                                Errors.INVALID_REQUEST,
                                "The topology has no task %s.".formatted(task)));
    }

    private void update(StreamsMember member, MemberMetadata metadata) {
        var before = member.metadata;
        members.setMetadata(member, metadata);
        // A static member has a new client id and may have a new address after each restart.
        boolean isChanged =
                metadata.instanceId() == null
                        ? !metadata.equals(before)
                        : !before.processId().equals(metadata.processId())
                                || !before.tags().equals(metadata.tags())
                                || !Objects.equals(before.rackId(), metadata.rackId())
                                || before.topologyEpoch() != metadata.topologyEpoch()
                                || before.reportsTaskOffsets() != metadata.reportsTaskOffsets();
        if (isChanged) {
            assignment.invalidate(
                    member.reason(
                            Kind.SUBSCRIPTION, "changed its process id, tags or other properties"));
        }
    }

    private void recordShutdownRequest(StreamsMember member, StreamsHeartbeat heartbeat) {
        if (heartbeat.requestsShutdown() && state.shutdownRequestedBy.isEmpty()) {
            state.shutdownRequestedBy = member.id;
            state.unsaved.mark(member.id);
        }
    }

    private StreamsHeartbeatResult reconcile(
            StreamsMember member, StreamsHeartbeat heartbeat, long spareOffsets, long nowMs) {
        var report = heartbeat.tasks();
        boolean hasReport = !report.equals(StreamsHeartbeat.TaskReport.UNCHANGED);
        // A task can have an offset and an end offset.
        int othersMax =
                Math.clamp(
                        (spareOffsets + member.progress.offsetCount()) / 2,
                        0,
                        TaskProgress.OTHER_OFFSETS_MAX);
        if (hasReport) {
            recordProgress(member, report, othersMax);
        }
        recordShutdownRequest(member, heartbeat);
        state.assignIfDue(nowMs);
        if (hasReport) {
            assignment.onProgress(member, state.topology, state.settings.replicas(), nowMs);
        }
        var before = member.assigned;
        var revokingBefore = member.revoking;
        boolean isBehind = heartbeat.memberEpoch() != member.epoch;
        reconciler.reconcile(
                member, report.owned(), heartbeat.memberEpoch(), assignment.assignmentEpoch());
        state.restartTimeouts(member, nowMs);
        if (!member.assigned.equals(before) || !member.revoking.equals(revokingBefore)) {
            onTasksChanged(member, before, othersMax);
        }
        // Other tasks in a report mean that the member may have missed the last assignment.
        boolean sendsAssignment =
                heartbeat.isJoining()
                        || !member.assigned.equals(before)
                        || ((isBehind || report.owned() != null)
                                && !member.assigned.equals(report.owned()));
        return new StreamsHeartbeatResult(
                Errors.NONE,
                "",
                member.id,
                member.epoch,
                details(member, heartbeat, sendsAssignment, nowMs));
    }

    private void recordProgress(
            StreamsMember member, StreamsHeartbeat.TaskReport report, int othersMax) {
        var progress = member.progress.with(report, member::holds, state.topology, othersMax);
        member.hasDroppedOffsets |=
                progress.offsetCount() < member.progress.offsetCountWith(report);
        members.setProgress(member, progress);
    }

    private void onTasksChanged(StreamsMember member, MemberTasks before, int othersMax) {
        // The offsets of a new replica may be among the dropped ones.
        if (member.hasDroppedOffsets
                && !before.replicas().containsAll(member.assigned.replicas())) {
            member.mustRepeatReport = true;
            member.hasDroppedOffsets = false;
        }
        // The offsets of revoked tasks now count against the limit.
        recordProgress(member, StreamsHeartbeat.TaskReport.UNCHANGED, othersMax);
    }

    // ---- responses ----

    /// A member with an older topology was not authorized for the topics of the group's topology.
    /// It learns none of their names and creates none of them.
    private StreamsHeartbeatResult.Details details(
            StreamsMember member, StreamsHeartbeat heartbeat, boolean sendsAssignment, long nowMs) {
        boolean isStale = member.metadata.topologyEpoch() < state.topology.topology().epoch();
        var endpoints =
                isStale
                        ? EndpointDirectory.of(List.of(), state.topology)
                        : members.endpoints(state.topology);
        return new StreamsHeartbeatResult.Details(
                state.settings,
                isWaiting(member)
                        ? state.settings.waitingIntervalMs()
                        : state.settings.heartbeatIntervalMs(),
                statuses(member, heartbeat, isStale),
                sendsAssignment ? member.assigned : null,
                endpoints.epoch(),
                endpoints.epoch() == heartbeat.endpointEpoch() ? null : endpoints.entries(),
                heartbeat.isVersion1() && !isStale && state.takeDescriptionRequest(nowMs),
                isStale ? List.of() : state.topology.missingTopics());
    }

    /// Clients fail if a source topic is missing for two heartbeat intervals, so the interval is
    /// not shortened then.
    private boolean isWaiting(StreamsMember member) {
        var problem = state.topology.problem();
        if (problem != null) {
            return problem.code() == Status.MISSING_INTERNAL_TOPICS;
        }
        return assignment.isOutdated()
                || !member.assigned.warmup().isEmpty()
                || (member.revoking.isEmpty() && !member.assigned.equals(member.planned));
    }

    private List<GroupStatus> statuses(
            StreamsMember member, StreamsHeartbeat heartbeat, boolean isStale) {
        var statuses = new ArrayList<GroupStatus>();
        if (isStale) {
            statuses.add(
                    new GroupStatus(
                            Status.STALE_TOPOLOGY,
                            "The member has topology epoch %s, but the group has %s."
                                    .formatted(
                                            member.metadata.topologyEpoch(),
                                            state.topology.topology().epoch())));
        }
        if (assignment.isOutdated()) {
            var setting =
                    assignment.delayEndMs() == StreamsMember.NEVER
                            ? "streams.assignment.interval.ms"
                            : "streams.initial.rebalance.delay.ms";
            statuses.add(
                    new GroupStatus(
                            Status.ASSIGNMENT_DELAYED,
                            "The next assignment waits for %s.".formatted(setting)));
        }
        var problem = state.topology.problem();
        if (problem != null) {
            statuses.add(
                    isStale
                            ? new GroupStatus(
                                    problem.code(),
                                    "The topics of the group's topology are not ready.")
                            : problem);
        }
        if (!state.shutdownRequestedBy.isEmpty()) {
            statuses.add(
                    new GroupStatus(
                            Status.SHUTDOWN_APPLICATION,
                            "Member %s has requested the shutdown of the application; its log has the cause."
                                    .formatted(state.shutdownRequestedBy)));
        }
        var missingTags =
                state.settings.replicas().tags().stream()
                        .filter(tag -> !member.metadata.tags().containsKey(tag))
                        .toList();
        if (heartbeat.isVersion1() && !missingTags.isEmpty()) {
            statuses.add(
                    new GroupStatus(
                            Status.MISSING_CLIENT_TAGS,
                            "Standby tasks are placed by client tags that the member lacks: %s. Set client.tag.NAME in the application."
                                    .formatted(NameLists.abbreviate(missingTags))));
        }
        return statuses;
    }
}
