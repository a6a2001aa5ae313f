package io.moldau.quorum.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.NodeMemory;
import java.util.HashMap;
import java.util.Random;
import org.junit.jupiter.api.Test;

class MemoryReportsTest {
    private static final int NODES = 100;

    private final MemoryReports reports = new MemoryReports();
    private final MemoryReports.Reader reader = reports.newReader();

    private static NodeMemory memory(int nodeId, long producerBytes) {
        return new NodeMemory(nodeId, 1000, 1000, producerBytes);
    }

    private void reportAll(long producerBytes) {
        for (int id = 1; id <= NODES; id++) {
            reports.put(memory(id, producerBytes), id);
        }
    }

    @Test
    void aSessionReceivesAllReportsOnceAndThenOnlyChanges() {
        reportAll(0);
        assertThat(reader.poll(NODES, 0)).hasSize(NODES);

        reportAll(0);
        reports.put(memory(7, 1), NODES);

        assertThat(reader.poll(NODES, 10_000)).containsExactly(memory(7, 1));
        assertThat(reader.poll(NODES, 20_000)).isEmpty();
    }

    @Test
    void aLargeClusterSendsChangesLessOften() {
        reportAll(0);
        assertThat(reader.poll(NODES, 0)).hasSize(NODES);

        reportAll(1);

        assertThat(reader.poll(NODES, 999)).isEmpty();
        assertThat(reader.poll(NODES, 1000)).hasSize(NODES);
    }

    /// Node n is registered at index n, and the receiver discards the reports of unknown nodes.
    @Test
    void aReceiverThatLagsEndsWithTheLatestReportOfEachNode() {
        for (long seed = 0; seed < 50; seed++) {
            var random = new Random(seed);
            var current = new MemoryReports();
            var session = current.newReader();
            var latest = new HashMap<Integer, NodeMemory>();
            var received = new HashMap<Integer, NodeMemory>();
            for (int step = 0; step <= 300; step++) {
                int id = 1 + random.nextInt(NODES);
                if (random.nextInt(10) == 0) {
                    current.remove(id);
                }
                latest.put(id, memory(id, random.nextInt(3)));
                current.put(latest.get(id), id + random.nextLong(5));
                long applied = step / 2;
                session.poll(applied, step * 1000L).stream()
                        .filter(report -> report.nodeId() <= applied)
                        .forEach(report -> received.put(report.nodeId(), report));
            }

            assertThat(received).as("seed %s", seed).isEqualTo(latest);
        }
    }
}
