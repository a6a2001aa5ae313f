package io.moldau.broker.admin.records;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.NodeResults;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.TopicImage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.NullMarked;

/// Sends the batches of one request. A round is one Produce request to each leader, with the
/// current batch of each of its partitions. Most requests take one round.
///
/// @param isOver whether the remaining records must fail
@NullMarked
record ProduceRounds(
        ApiCall call, TopicImage topic, ProducerIdentity identity, BooleanSupplier isOver) {
    /// Names the topic by its id, so that no retry reaches a newer topic of the same name.
    private static final int PRODUCE_VERSION = 13;

    private static final int TIMEOUT_MS = 10_000;

    /// Between two attempts, and between two looks for a new leader during one.
    private static final long PAUSE_MS = 100;

    private record Attempt(
            int leader,
            Map<Integer, PartitionBatches> partitions,
            CompletableFuture<ProduceResponseData> response) {}

    /// Returns the longest throttle time of a leader, in milliseconds.
    int send(Collection<PartitionBatches> partitions) {
        int throttleMs = 0;
        var remaining = new ArrayList<>(partitions);
        while (!remaining.isEmpty()) {
            if (isOver.getAsBoolean()) {
                remaining.forEach(PartitionBatches::giveUp);
                break;
            }
            for (var attempt : start(remaining)) {
                throttleMs = Math.max(throttleMs, complete(attempt));
            }
            remaining.removeIf(PartitionBatches::isDone);
            if (!remaining.isEmpty()
                    && remaining.stream()
                            .allMatch(each -> each.awaitsRetry() || !hasLeader(each))) {
                var _ = completesSoon(new CompletableFuture<>());
            }
        }
        for (var partition : partitions) {
            if (partition.hasUnknownResult()) {
                sequenceOf(partition).restart();
            }
        }
        return throttleMs;
    }

    private List<Attempt> start(List<PartitionBatches> remaining) {
        var byLeader = new HashMap<Integer, Map<Integer, PartitionBatches>>();
        for (var partition : remaining) {
            int leader = leaderOf(partition);
            if (leader != PartitionImage.NO_LEADER) {
                byLeader.computeIfAbsent(leader, _ -> new HashMap<>())
                        .put(partition.partition(), partition);
            } else if (call.cluster().image().topic(topic.id()) == null) {
                partition.fail(
                        Errors.UNKNOWN_TOPIC_ID, "Topic %s was deleted.".formatted(topic.name()));
            } else {
                partition.onNotSent("it has no leader");
            }
        }
        var attempts = new ArrayList<Attempt>(byLeader.size());
        byLeader.forEach((leader, partitions) -> attempts.add(start(leader, partitions)));
        return attempts;
    }

    private Attempt start(int leader, Map<Integer, PartitionBatches> partitions) {
        var data = new TopicProduceData().setTopicId(topic.id());
        for (var partition : partitions.values()) {
            data.partitionData()
                    .add(
                            new PartitionProduceData()
                                    .setIndex(partition.partition())
                                    .setRecords(
                                            partition.encode(
                                                    identity.id(), sequenceOf(partition))));
        }
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(TIMEOUT_MS);
        request.topicData().add(data);
        return new Attempt(
                leader,
                partitions,
                call.sendAsync(leader, request, PRODUCE_VERSION, ProduceResponseData.class));
    }

    /// Returns the throttle time. A leader that hangs is not awaited once it has a successor.
    private int complete(Attempt attempt) {
        var partitions = attempt.partitions();
        while (!completesSoon(attempt.response())) {
            if (isOver.getAsBoolean()
                    || partitions.values().stream()
                            .anyMatch(each -> leaderOf(each) != attempt.leader())) {
                var problem = "node %s has not responded".formatted(attempt.leader());
                partitions.values().forEach(each -> each.onUnknownResult(problem));
                return 0;
            }
        }
        try {
            var produced = NodeResults.await(attempt.response());
            for (var ofTopic : produced.responses()) {
                for (var response : ofTopic.partitionResponses()) {
                    var partition = Objects.requireNonNull(partitions.get(response.index()));
                    partition.onResponse(response, sequenceOf(partition));
                }
            }
            return produced.throttleTimeMs();
        } catch (ApiException unavailable) {
            var problem = String.valueOf(unavailable.getMessage());
            partitions.values().forEach(each -> each.onUnknownResult(problem));
            return 0;
        }
    }

    private static boolean completesSoon(CompletableFuture<?> future) {
        try {
            var _ = future.get(PAUSE_MS, TimeUnit.MILLISECONDS);
            return true;
        } catch (ExecutionException _) {
            return true;
        } catch (TimeoutException _) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while producing", e);
        }
    }

    private boolean hasLeader(PartitionBatches partition) {
        return leaderOf(partition) != PartitionImage.NO_LEADER;
    }

    private int leaderOf(PartitionBatches partition) {
        var current = call.cluster().image().topic(topic.id());
        return current == null
                ? PartitionImage.NO_LEADER
                : current.partitions().get(partition.partition()).leader();
    }

    private ProducerIdentity.Sequence sequenceOf(PartitionBatches partition) {
        return identity.in(topic.id(), partition.partition());
    }
}
