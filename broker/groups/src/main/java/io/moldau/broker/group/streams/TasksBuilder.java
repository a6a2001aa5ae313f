package io.moldau.broker.group.streams;

import io.moldau.metadata.streams.MemberTasks;
import io.moldau.metadata.streams.TaskId;
import java.util.HashSet;
import java.util.Set;

/// A mutable [MemberTasks].
final class TasksBuilder {
    final Set<TaskId> active = new HashSet<>();
    final Set<TaskId> standby = new HashSet<>();
    final Set<TaskId> warmup = new HashSet<>();

    static TasksBuilder of(MemberTasks tasks) {
        var builder = new TasksBuilder();
        builder.active.addAll(tasks.active());
        builder.standby.addAll(tasks.standby());
        builder.warmup.addAll(tasks.warmup());
        return builder;
    }

    /// Gives the task the role that it has in `source`, in place of any other role.
    void putAsIn(MemberTasks source, TaskId task) {
        remove(task);
        if (source.active().contains(task)) {
            active.add(task);
        } else if (source.standby().contains(task)) {
            standby.add(task);
        } else {
            warmup.add(task);
        }
    }

    void remove(TaskId task) {
        active.remove(task);
        standby.remove(task);
        warmup.remove(task);
    }

    MemberTasks build() {
        return new MemberTasks(active, standby, warmup);
    }
}
