package io.moldau.benchmarks.page;

import static io.moldau.benchmarks.page.Invocation.Program.BACKUP;
import static io.moldau.benchmarks.page.Invocation.Program.COMPARE;
import static io.moldau.benchmarks.page.Invocation.Program.LARGE_STATE;
import static io.moldau.benchmarks.page.Invocation.Program.QUORUM;
import static io.moldau.benchmarks.page.Invocation.Program.TIERED;

import io.moldau.benchmarks.page.Invocation.Program;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;

/// The sections of the page, in its order, with their commands. A smoke run uses one node wherever
/// a workload allows it.
///
/// @param warmupFactor multiplies each `--warmup-limit`
@NullMarked
record Sections(boolean smoke, int warmupFactor) {
    private static final String C1 = "=-XX:TieredStopAtLevel=1";
    private static final String TINY = "--warmup 0 --duration 1 --records 5000 --jvm" + C1;
    private static final String TINY_ROUNDS = TINY + " --rounds 1 --warmup-limit 1";
    private static final String TINY_STATE =
            "topics=1 groups=10 transactional.ids=10 warmup=0 seconds=2";

    static final Section HEADLINE = headline();

    private static Section headline(String... arguments) {
        return section(
                "headline",
                10,
                ComparedTables::headline,
                new Invocation(Program.HEADLINE, List.of(arguments)));
    }

    List<Section> all() {
        return List.of(
                smoke ? headline("--warmup=0", "--duration=1") : HEADLINE,
                section(
                        "three-nodes",
                        30,
                        ComparedTables::threeNodes,
                        run(
                                COMPARE,
                                "--steady --reuse-clusters --workloads produce,latency-unbatched,commits",
                                "--nodes 3 --rounds 4 --duration 10" + limit(600),
                                TINY_ROUNDS)),
                section(
                        "tls",
                        11,
                        ComparedTables::tls,
                        run(
                                COMPARE,
                                "--steady --tls --tls-replication --workloads produce",
                                "--nodes 3 --rounds 4 --records 250000" + limit(600),
                                TINY_ROUNDS)),
                section(
                        "one-node",
                        45,
                        ComparedTables::oneNode,
                        run(
                                COMPARE,
                                "--steady --reuse-clusters --workloads consume,consume-small,cold-read,latency-unbatched,commits,commits-synced",
                                "--rounds 4 --duration 10" + limit(360),
                                TINY_ROUNDS)),
                section(
                        "applications",
                        35,
                        ComparedTables::applications,
                        run(
                                COMPARE,
                                "--steady --reuse-clusters --workloads produce-many,produce-flushed,transactions-many,streams",
                                "--rounds 4 --duration 10" + limit(360),
                                TINY_ROUNDS),
                        run(
                                COMPARE,
                                "--steady --workloads compaction",
                                "--rounds 4" + limit(180),
                                TINY_ROUNDS)),
                section(
                        "failover",
                        7,
                        ComparedTables::failover,
                        run(
                                COMPARE,
                                "--nodes 3 --jit-share --workloads failover,failover-controller,failover-commits",
                                "--rounds 3 --warmup 5 --duration 2",
                                TINY)),
                section(
                        "startup",
                        5,
                        ComparedTables::startup,
                        run(COMPARE, "--jit-share --workloads startup,idle", "--warmup 15", TINY),
                        run(
                                COMPARE,
                                "--jit-share --workloads startup,partitions",
                                "--nodes 3",
                                TINY + " --partitions 10")),
                section(
                        "warm-up",
                        24,
                        MoldauTables::warmup,
                        run(
                                COMPARE,
                                "--systems moldau --workloads produce-after-start,commits-after-start,transactions-after-start",
                                "--nodes 3 --warmup 300 --duration 60" + limit(900),
                                TINY + " --warmup-limit 4 --windows 0-1,1-2")),
                section(
                        "share-groups",
                        40,
                        ComparedTables::shareGroups,
                        run(
                                COMPARE,
                                "--steady --reuse-clusters --workloads share,share-single",
                                "--nodes 3 --rounds 4 --duration 10 --records 200000" + limit(600),
                                TINY_ROUNDS)),
                section(
                        "adding-nodes",
                        7,
                        ComparedTables::addingNodes,
                        run(
                                COMPARE,
                                "--nodes 3 --jit-share --workloads scale-out",
                                "--warmup 30",
                                "--warmup 2 --records 30000 --client linger.ms=200 --client batch.size=200000 --jvm"
                                        + C1)),
                section(
                        "large-nodes",
                        7,
                        MoldauTables::largeNodes,
                        run(
                                LARGE_STATE,
                                "keep=true commit.rate=20 init.rate=5",
                                "warmup=25 seconds=45",
                                TINY_STATE + " nodes=1"),
                        run(
                                LARGE_STATE,
                                "keep=true",
                                "warmup=25 seconds=45",
                                TINY_STATE + " nodes=1"),
                        run(
                                LARGE_STATE,
                                "jvm=-XX:+UseSerialGC",
                                "warmup=25 seconds=45",
                                TINY_STATE + " nodes=1")),
                section(
                        "more-nodes",
                        8,
                        ComparedTables::moreNodes,
                        run(
                                COMPARE,
                                "--jit-share --jvm" + C1,
                                "--grow-nodes 3,12,24 --warmup 15 --duration 10",
                                "--grow-nodes 4 --warmup 0 --duration 1")),
                section(
                        "more-topics",
                        15,
                        MoldauTables::moreTopics,
                        run(
                                COMPARE,
                                "--systems moldau",
                                "--grow-topics 10000,100000 --warmup 15 --duration 10",
                                TINY + " --grow-topics 50 --one-by-one 10")),
                section(
                        "hundred-nodes",
                        11,
                        MoldauTables::hundredNodes,
                        run(
                                QUORUM,
                                "--phases commits,kill,pause,restart --rates 50 --voter-jvm"
                                        + C1
                                        + " --observer-jvm"
                                        + C1,
                                "--timeout-factor 5 --duration 10 --warmup 8 --timeout 300",
                                "--nodes 6 --duration 1 --warmup 0 --pause 1")),
                section(
                        "tiered-storage",
                        6,
                        Sections::tieredStorage,
                        run(
                                TIERED,
                                "--phases read,replace,latency",
                                "--replace-mb 2000 --warmup 30 --hang 30",
                                "--read-mb 50 --replace-mb 50 --passes 1 --warmup 0 --duration 1 --hang 1")),
                section(
                        "backups",
                        4,
                        MoldauTables::backups,
                        run(
                                BACKUP,
                                "",
                                "--mb 2000 --warmup 30 --duration 10",
                                "--mb 50 --warmup 0 --duration 1 --rounds 1")));
    }

    private static void tieredStorage(List<Output> outputs, SectionText text) {
        ComparedTables.remoteReads(outputs, text);
        MoldauTables.bucket(outputs, text);
    }

    private static Section section(
            String name,
            int minutes,
            BiConsumer<List<Output>, SectionText> layout,
            Invocation... invocations) {
        return new Section(name, minutes, List.of(invocations), layout);
    }

    /// @param real the arguments that follow `common` in a real run
    /// @param tiny those in a smoke run
    private Invocation run(Program program, String common, String real, String tiny) {
        var arguments = common + " " + (smoke ? tiny : real);
        return new Invocation(program, List.of(arguments.strip().split(" ", -1)));
    }

    private String limit(int seconds) {
        return " --warmup-limit " + seconds * warmupFactor;
    }
}
