package io.moldau.benchmarks.page;

import io.moldau.benchmarks.compare.Measurement;
import io.moldau.benchmarks.compare.Spread;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// The rows of the sections that compare Moldau with Kafka.
@NullMarked
final class ComparedTables {
    // The loads that the README quotes.
    static final String PRODUCE = "Produce, which only Moldau syncs";
    static final String CONSUME = "Consume";
    static final String LATENCY = "Latency at 2,000 records/s";
    static final String MEMORY = "Memory of a node under these loads";
    static final String COLD_READ = "Consume from the disk";
    static final String LEADER_KILL = "SIGKILL of a partition leader";

    private static final String CPU_PER_GB = "Broker CPU, s per GB";
    private static final String CPU_PER_MILLION = "Broker CPU, s per million records";

    private ComparedTables() {}

    static void headline(List<Output> outputs, SectionText text) {
        var output = outputs.getFirst();
        produce(text.addLoad(PRODUCE, output, "produce"));
        text.addLoad("Produce with write.caching=true", output, "produce", "produce-unsynced")
                .higher("Records/s", "records_per_s");
        throughput(text.addLoad(CONSUME, output, "consume"));
        latency(text.addLoad(LATENCY, output, "latency-unbatched"));
        text.addLoad("Offset commits", output, "commits").higher("Commits/s", "commits_per_s");
        text.addLoad(MEMORY, output, "consume").lower("RSS, MiB", "rss_mib_per_node");
        text.add(conditions(output));
    }

    private static String conditions(Output output) {
        var outside = inAllRounds(output, Measurement.OUTSIDE_CORES);
        return """
        Pairs of rounds for each load: %s. In the median round, the waiting cluster used %s cores.
        The kernel, other processes and the host took %s cores, and at most %s. The longest stall of the client in a latency round was %s ms.\
        """
                .formatted(
                        output.rounds("produce").size() / 2,
                        Markdown.rough(
                                inAllRounds(output, Measurement.OTHER_SYSTEM_CORES).median()),
                        Markdown.rough(outside.median()),
                        Markdown.rough(outside.max()),
                        Markdown.rough(inAllRounds(output, "longest_oversleep_ms").max()));
    }

    private static Spread inAllRounds(Output output, String metric) {
        return Spread.of(
                output.results().stream()
                        .filter(round -> round.metrics().containsKey(metric))
                        .mapToDouble(round -> round.metrics().get(metric)));
    }

    static void threeNodes(List<Output> outputs, SectionText text) {
        var output = outputs.getFirst();
        produce(text.addLoad("Produce on three nodes", output, "produce"));
        latency(text.addLoad("Latency on three nodes", output, "latency-unbatched"));
        commits(text.addLoad("Offset commits on three nodes", output, "commits"));
    }

    static void tls(List<Output> outputs, SectionText text) {
        produce(text.addLoad("Produce with TLS on three nodes", outputs.getFirst(), "produce"));
    }

    static void oneNode(List<Output> outputs, SectionText text) {
        var output = outputs.getFirst();
        throughput(text.addLoad("Consume from one node", output, "consume"));
        throughput(text.addLoad("Consume batches of 1 KB", output, "consume-small"));
        throughput(text.addLoad(COLD_READ, output, "cold-read"));
        latency(text.addLoad("Latency on one node", output, "latency-unbatched"));
        commits(text.addLoad("Offset commits on one node", output, "commits"));
        commits(text.addLoad("Offset commits that both systems sync", output, "commits-synced"));
    }

    static void applications(List<Output> outputs, SectionText text) {
        var output = outputs.getFirst();
        records(text.addLoad("50 producers without batching", output, "produce-many"));
        records(text.addLoad("Produce with flush.messages=1", output, "produce-flushed"));
        text.addLoad("32 transactional producers", output, "transactions-many")
                .higher("Transactions/s", "transactions_per_s")
                .lower("Broker CPU per transaction, ms", "broker_cpu_s_per_1000_transactions");
        records(text.addLoad("Kafka Streams with exactly-once", output, "streams"));
        throughput(text.addLoad("Compaction", outputs.getLast(), "compaction"));
    }

    private static void throughput(Load load) {
        load.higher("MB/s", "mb_per_s").lower(CPU_PER_GB, "broker_cpu_s_per_gb");
    }

    private static void records(Load load) {
        load.higher("Records/s", "records_per_s")
                .lower(CPU_PER_MILLION, "broker_cpu_s_per_million_records");
    }

    private static void produce(Load load) {
        // A million of these records are 1 GB.
        load.higher("Records/s", "records_per_s")
                .lower(CPU_PER_GB, "broker_cpu_s_per_million_records");
    }

    private static void latency(Load load) {
        load.lower("End-to-end p50, ms", "end_to_end_p50_ms")
                .lower("End-to-end p99, ms", "end_to_end_p99_ms");
    }

    private static void commits(Load load) {
        load.higher("Commits/s", "commits_per_s")
                .lower("Broker CPU per commit, ms", "broker_cpu_s_per_1000_commits")
                .lower("Commit p50, ms", "commit_p50_ms")
                .lower("Commit p99, ms", "commit_p99_ms");
    }

    static void failover(List<Output> outputs, SectionText text) {
        var output = outputs.getFirst();
        failover(text.addLoad(LEADER_KILL, output, "failover"));
        failover(
                text.addLoad(
                        "SIGKILL of a leader that is the controller",
                        output,
                        "failover-controller"));
        failover(
                text.addLoad(
                        "SIGKILL of a leader under offset commits", output, "failover-commits"));
    }

    private static void failover(Load load) {
        load.lower("Pause of writes, ms", "ack_gap_ms")
                .lower("Back in the ISR, s", "back_in_isr_s");
    }

    static void startup(List<Output> outputs, SectionText text) {
        var one = outputs.getFirst();
        var three = outputs.getLast();
        start(text.addLoad("Start of one node", one, "startup"));
        text.addLoad("Memory of one node with 50 partitions", one, "startup")
                .lower("RSS, MiB", "empty_rss_mib");
        text.addLoad("An idle node after its second start", one, "idle")
                .lower("First response, s", "first_response_s")
                .lower("Threads", "threads_per_node")
                .lower("RSS, MiB", "rss_mib_per_node");
        start(text.addLoad("Start of three nodes", three, "startup"));
        text.addLoad("Creating 1,000 partitions on three nodes", three, "partitions")
                .lower("All have a record, s", "all_written_s")
                .lower("All have a leader, s", "leaders_elected_s")
                .lower("The request has returned, s", "created_s");
    }

    private static void start(Load load) {
        load.lower("First record on empty directories, s", "empty_first_ack_s")
                .lower("First record after a clean stop, s", "after_stop_first_ack_s")
                .lower("First record after SIGKILL, s", "after_kill_first_ack_s");
    }

    static void shareGroups(List<Output> outputs, SectionText text) {
        var output = outputs.getFirst();
        share(text.addLoad("Share group, 500 records per fetch", output, "share"));
        share(text.addLoad("Share group, one record per fetch", output, "share-single"));
    }

    private static void share(Load load) {
        load.higher("Records/s", "records_per_s")
                .lower(CPU_PER_MILLION, "broker_cpu_s_per_million_records")
                .lower("Offset commit p99 before the load, ms", "idle_commit_p99_ms")
                .lower("Offset commit p99 during the load, ms", "commit_p99_ms");
    }

    static void addingNodes(List<Output> outputs, SectionText text) {
        text.addLoad("Adding two nodes to three", outputs.getFirst(), "scale-out")
                .lower("Duration of the moves, s", "moves_s")
                .lower("Duration per time that the throttles need", "moves_per_throttled_time")
                .lower(
                        "Largest deviation of a node's bytes from the mean, %",
                        "bytes_deviation_percent")
                .lower(
                        "Largest deviation of a node's leaders from the mean, %",
                        "leaders_deviation_percent")
                .lower("Acknowledgement p99 before the moves, ms", "ack_before_p99_ms")
                .lower("Acknowledgement p99 during the moves, ms", "ack_p99_ms");
    }

    static void moreNodes(List<Output> outputs, SectionText text) {
        var output = outputs.getFirst();
        for (var workload : output.workloads()) {
            text.addLoad(
                            "100 offset commits/s on " + MoldauTable.sizeOf(workload) + " nodes",
                            output,
                            workload)
                    .lower("Commit p50, ms", "commit_p50_ms")
                    .lower("Commit p99, ms", "commit_p99_ms")
                    .lower("CPU of all nodes, cores", "commit_total_cores")
                    .lower("The same without the commits", "idle_cores");
        }
    }

    static void remoteReads(List<Output> outputs, SectionText text) {
        text.addLoad("Reading remote records", outputs.getFirst(), "read")
                .higher("MB/s", "mb_per_s")
                .lower(CPU_PER_GB, "broker_cpu_s_per_gb")
                .higher("MB/s in the first pass", "first_pass_mb_per_s")
                .lower("Broker CPU in the first pass, s per GB", "broker_cpu_s_per_first_pass_gb");
    }
}
