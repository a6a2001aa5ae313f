package io.moldau.benchmarks;

import io.moldau.env.HostPort;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.FenceNode;
import io.moldau.metadata.MetadataCommand.RegisterNode;
import io.moldau.metadata.MetadataCommand.UnfenceNode;
import io.moldau.metadata.NodeEndpoint;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.machine.MetadataMachine;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/// Measures the decision to fence one of three nodes that have 10,000 partitions. Clients wait for
/// it during a failover.
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@Warmup(iterations = 3, time = 2)
@Measurement(iterations = 5, time = 2)
@Fork(1)
@State(Scope.Thread)
public class FencingBenchmark {
    private ClusterImage image = ClusterImage.empty();

    @Setup
    public void createCluster() {
        for (int id = 1; id <= 3; id++) {
            var endpoint =
                    new NodeEndpoint(
                            "PLAINTEXT", "127.0.0.1", 9092 + id, SecurityProtocol.PLAINTEXT);
            image =
                    after(
                            new RegisterNode(
                                    id,
                                    new Uuid(1, id),
                                    new Uuid(2, id),
                                    List.of(endpoint),
                                    new HostPort("127.0.0.1", 9192 + id),
                                    null,
                                    FeatureLevel.NEWEST,
                                    Long.MAX_VALUE,
                                    true));
            image = after(new UnfenceNode(id, image.node(id).nodeEpoch()));
        }
        for (int i = 0; i < 100; i++) {
            image =
                    after(
                            CreateTopic.withAutomaticPlacement(
                                    "topic-" + i, new Uuid(3, i), 100, 3, Map.of(), 1));
        }
    }

    @Benchmark
    public ClusterImage fence() {
        return after(new FenceNode(1, image.node(1).nodeEpoch()));
    }

    private ClusterImage after(MetadataCommand command) {
        var decision = MetadataMachine.decide(command, image);
        if (decision.outcome() instanceof Outcome.Rejected rejected) {
            throw new IllegalStateException(rejected.toString());
        }
        return decision.image();
    }
}
