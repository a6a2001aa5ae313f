package io.moldau.broker.group.streams;

import io.moldau.metadata.streams.MemberMetadata;
import io.moldau.metadata.streams.MemberTasks;
import io.moldau.metadata.streams.TaskId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The members of a streams group, indexed by id, by instance id and by the tasks that they hold.
final class StreamsMembers {
    private final UnsavedChanges unsaved;
    private final SortedMap<String, StreamsMember> byId = new TreeMap<>();
    private final Map<String, StreamsMember> byInstanceId = new HashMap<>();
    private final Map<TaskId, List<StreamsMember>> byTask = new HashMap<>();
    private long metadataBytes;
    private long offsetCount;
    private @Nullable EndpointDirectory endpoints;

    StreamsMembers(UnsavedChanges unsaved) {
        this.unsaved = unsaved;
    }

    /// Returns a view of the members, sorted by id.
    Collection<StreamsMember> all() {
        return byId.values();
    }

    int size() {
        return byId.size();
    }

    boolean isEmpty() {
        return byId.isEmpty();
    }

    /// Returns the number of reported offsets that the members retain.
    long offsetCount() {
        return offsetCount;
    }

    long metadataBytes() {
        return metadataBytes;
    }

    @Nullable StreamsMember get(@Nullable String id) {
        return id == null ? null : byId.get(id);
    }

    @Nullable StreamsMember byInstanceId(@Nullable String instanceId) {
        return instanceId == null ? null : byInstanceId.get(instanceId);
    }

    /// Returns the members that may be running the task in any role.
    List<StreamsMember> holders(TaskId task) {
        return byTask.getOrDefault(task, List.of());
    }

    void add(StreamsMember member) {
        byId.put(member.id, member);
        index(member);
    }

    void remove(StreamsMember member) {
        byId.remove(member.id);
        setProgress(member, TaskProgress.NONE);
        unindex(member);
    }

    void setProgress(StreamsMember member, TaskProgress progress) {
        offsetCount += progress.offsetCount() - member.progress.offsetCount();
        member.progress = progress;
    }

    void setMetadata(StreamsMember member, MemberMetadata metadata) {
        if (!metadata.equals(member.metadata)) {
            unindex(member);
            member.metadata = metadata;
            index(member);
        }
    }

    /// @param epoch the assignment epoch of the active tasks that the member gains
    void setTasks(StreamsMember member, MemberTasks assigned, MemberTasks revoking, int epoch) {
        if (assigned.equals(member.assigned) && revoking.equals(member.revoking)) {
            return;
        }
        unindex(member);
        member.assigned = assigned;
        member.revoking = revoking;
        member.assignmentEpochs
                .keySet()
                .removeIf(task ->
                        !assigned.active().contains(task) && !revoking.active().contains(task));
        assigned.active().forEach(task -> member.assignmentEpochs.putIfAbsent(task, epoch));
        if (revoking.isEmpty()) {
            member.revocationDeadlineMs = StreamsMember.NEVER;
        }
        index(member);
    }

    private void index(StreamsMember member) {
        if (member.metadata.instanceId() != null) {
            byInstanceId.put(member.metadata.instanceId(), member);
        }
        heldTasks(member)
                .forEach(task -> byTask.computeIfAbsent(task, _ -> new ArrayList<>(2)).add(member));
        metadataBytes += member.id.length() + member.metadata.sizeBytes();
        onChanged(member);
    }

    private void unindex(StreamsMember member) {
        if (member.metadata.instanceId() != null) {
            byInstanceId.remove(member.metadata.instanceId());
        }
        for (var task : heldTasks(member)) {
            var holders = byTask.get(task);
            holders.remove(member);
            if (holders.isEmpty()) {
                byTask.remove(task);
            }
        }
        metadataBytes -= member.id.length() + member.metadata.sizeBytes();
        onChanged(member);
    }

    private static Set<TaskId> heldTasks(StreamsMember member) {
        var tasks = member.assigned.all();
        tasks.addAll(member.revoking.all());
        return tasks;
    }

    private void onChanged(StreamsMember member) {
        unsaved.mark(member.id);
        if (member.metadata.endpoint() != null) {
            member.endpointEntry = null;
            endpoints = null;
        }
    }

    EndpointDirectory endpoints(ResolvedTopology topology) {
        if (endpoints == null) {
            endpoints = EndpointDirectory.of(all(), topology);
        }
        return endpoints;
    }

    void onTopicsChanged() {
        endpoints = null;
        for (var member : all()) {
            member.endpointEntry = null;
            member.mustRepeatReport |= member.hasDroppedOffsets;
            member.hasDroppedOffsets = false;
        }
    }
}
