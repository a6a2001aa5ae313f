package io.moldau.chaos.differential;

import io.moldau.chaos.sim.world.Luck;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.ApiKeys;

/// Generates the random choices of a sequence, and steps in API versions that both clusters
/// support.
final class Draw {
    /// The topics that every sequence creates first, with their partition counts.
    static final Map<String, Integer> TOPICS = Map.of("a", 1, "b", 3);

    private final Luck luck;
    private final Map<ApiKeys, Versions> versions;

    private final int nodeCount;

    Draw(Luck luck, Map<ApiKeys, Versions> versions, int nodeCount) {
        this.luck = luck;
        this.versions = versions;
        this.nodeCount = nodeCount;
    }

    int nodeCount() {
        return nodeCount;
    }

    /// An inclusive range of API versions.
    record Versions(short from, short to) {
        Versions commonWith(Versions other) {
            return new Versions((short) Math.max(from, other.from), (short) Math.min(to, other.to));
        }
    }

    boolean serves(ApiKeys key) {
        return versions.containsKey(key);
    }

    /// Returns a step in a random common version. One in ten has a mutated field.
    Step step(String client, ApiKeys key, Step.Request request) {
        long mutation = luck.chance(0.1) ? luck.next() | 1 : 0;
        return exactStep(client, key, request).withMutation(mutation);
    }

    /// Returns a step that is never mutated, for requests whose mutation could affect other
    /// sequences or the whole cluster.
    Step exactStep(String client, ApiKeys key, Step.Request request) {
        var range = versions.get(key);
        short version = (short) luck.between(range.from(), range.to());
        int away = luck.chance(0.85) ? 0 : luck.below(nodeCount);
        return new Step(
                client,
                Step.SUPER_USER,
                new Step.About.Cluster(),
                away,
                key,
                version,
                0,
                false,
                request);
    }

    /// Returns the step in a random version of this inclusive range that both clusters support.
    Step inVersions(int from, int to, Step step) {
        var range = versions.get(step.key());
        return step.withVersion(
                luck.between(Math.max(from, range.from()), Math.min(to, range.to())));
    }

    Step transactionStep(String client, String id, ApiKeys key, Step.Request request) {
        var step = step(client, key, request).about(new Step.About.Transaction(id));
        return nodeCount > 1 ? step.withMutation(0) : step;
    }

    Step groupStep(String client, String group, ApiKeys key, Step.Request request) {
        var step = step(client, key, request).about(new Step.About.Group(group));
        // A mutated group id could have a different coordinator on each cluster.
        return nodeCount > 1 ? step.withMutation(0) : step;
    }

    /// Returns a step that is routed by the leader of the first partition.
    Step partitionStep(
            String client,
            String topic,
            List<Integer> partitions,
            ApiKeys key,
            Step.Request request) {
        return step(client, key, request)
                .about(new Step.About.Partition(topic, partitions.getFirst()));
    }

    /// Returns the replicas of a partition: up to two nodes, assigned round-robin.
    List<Integer> replicas(int partition) {
        return IntStream.range(0, Math.min(2, nodeCount))
                .map(i -> Math.floorMod(partition + i, nodeCount) + 1)
                .boxed()
                .toList();
    }

    @SafeVarargs
    final <T> T any(T... choices) {
        return choices[luck.below(choices.length)];
    }

    <T> T any(List<T> choices) {
        return choices.get(luck.below(choices.size()));
    }

    int below(int bound) {
        return luck.below(bound);
    }

    boolean chance(double probability) {
        return luck.chance(probability);
    }

    /// Usually returns one that exists.
    String topic() {
        return chance(0.9) ? any("a", "b", "b") : any("c", "d", "none");
    }

    /// Usually returns one that exists.
    int partition(String topic) {
        int count = TOPICS.getOrDefault(topic, 1);
        return chance(0.95) ? below(count) : any(-1, count, 1_000_000);
    }

    List<Integer> partitions(String topic) {
        return IntStream.range(0, 1 + below(2))
                .map(_ -> partition(topic))
                .boxed()
                .distinct()
                .toList();
    }
}
