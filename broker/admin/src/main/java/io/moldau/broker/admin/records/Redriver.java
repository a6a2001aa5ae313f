package io.moldau.broker.admin.records;

import io.moldau.broker.acl.Resource;
import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.model.DeadLetterModel.RedriveRequest;
import io.moldau.broker.admin.model.DeadLetterModel.RedriveStep;
import io.moldau.broker.admin.operation.ShownTopic;
import io.moldau.broker.admin.redrive.RedriveRun;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.deadletter.DeadLetter;
import io.moldau.env.Clock;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// Serves the requests of redrives, one at a time for each group. A client repeats its request
/// until the redrive is complete, so it shows progress, stops when it wants, and is authorized for
/// each step. Thread-safe.
public final class Redriver {
    /// Limits the redrives that were neither completed nor continued.
    private static final int RUNS_MAX = 8;

    private final Clock clock;
    private final ReadLimiter limiter;
    private final Set<String> busyGroups = ConcurrentHashMap.newKeySet();

    /// By cursor, the least recently used first.
    private final SequencedMap<String, RedriveRun> runs =
            new LinkedHashMap<>(); // Guarded by itself.

    public Redriver(Clock clock, ReadLimiter limiter) {
        this.clock = clock;
        this.limiter = limiter;
    }

    public RedriveStep step(ApiCall call, RedriveRequest request) {
        var group = request.group();
        var topic = StoredProgress.deadLetterTopic(call, group);
        if (topic == null) {
            throw ApiException.invalid(
                    "Group %s has no dead-letter topic (%s)."
                            .formatted(group, DeadLetter.TOPIC_CONFIG));
        }
        call.authorize(
                AclOperation.DESCRIBE,
                new Resource(ResourceType.GROUP, group),
                ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS);
        new StoredProgress(call, group).authorize(AclOperation.READ, ApiKeys.OFFSET_COMMIT, topic);
        if (request.topicId() != null) {
            ShownTopic.require(new CallerCluster(call, clock), topic, request.topicId());
        }
        if (!busyGroups.add(group)) {
            throw ApiException.tooManyRequests(
                    "This node is busy with another redrive of this group. Try again.", 1);
        }
        try {
            return limiter.run(call, () -> step(call, request, topic));
        } finally {
            busyGroups.remove(group);
        }
    }

    private RedriveStep step(ApiCall call, RedriveRequest request, String topic) {
        var cursor = request.cursor();
        call.cluster().catchUp();
        var cluster = new CallerCluster(call, clock);
        var options =
                new RedriveRun.Options(
                        request.group(),
                        topic,
                        false,
                        true,
                        null,
                        null,
                        offsetsOf(request.endOffsets()));
        var run = cursor == null ? RedriveRun.start(cluster, options) : take(cursor);
        if (run == null || !run.options().equals(options)) {
            throw ApiException.of(
                    Errors.RESOURCE_NOT_FOUND,
                    "This node no longer knows the redrive. Start it again to send the remaining records.");
        }
        var done = run.step(cluster);
        if (run.isComplete() && !run.offline().isEmpty()) {
            throw ApiException.of(
                    Errors.LEADER_NOT_AVAILABLE,
                    "Partition %s has no leader, so its dead letters are left for a later redrive. Those of the available partitions were handled."
                            .formatted(run.offline().first()));
        }
        var next =
                run.isComplete()
                        ? null
                        : Objects.requireNonNullElseGet(cursor, () -> UUID.randomUUID().toString());
        var step =
                new RedriveStep(
                        sum(done.records()),
                        sum(done.unavailable()),
                        run.remainingOffsets(),
                        next,
                        done.unverified());
        if (next != null) {
            keep(next, run);
        }
        call.cluster().catchUp();
        return step;
    }

    private static @Nullable List<Long> offsetsOf(@Nullable String text) {
        try {
            return text == null ? null : Stream.of(text.split(",", -1)).map(Long::valueOf).toList();
        } catch (NumberFormatException _) {
            throw ApiException.invalid("'endOffsets' must be those of a list of dead letters.");
        }
    }

    private @Nullable RedriveRun take(String cursor) {
        synchronized (runs) {
            return runs.remove(cursor);
        }
    }

    private void keep(String cursor, RedriveRun run) {
        synchronized (runs) {
            runs.put(cursor, run);
            if (runs.size() > RUNS_MAX) {
                runs.pollFirstEntry();
            }
        }
    }

    private static int sum(Map<TopicPartition, Integer> counts) {
        return counts.values().stream().mapToInt(Integer::intValue).sum();
    }
}
