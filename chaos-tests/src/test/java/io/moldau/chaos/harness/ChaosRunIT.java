package io.moldau.chaos.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.released.ReleasedVersion;
import io.moldau.chaos.released.ReleasedVersion.Version;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.CliInvocation;
import io.moldau.testing.Tier;
import java.nio.file.Files;
import java.time.Duration;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs the `moldau chaos run` command with three nodes and all fault kinds, and expects no
/// anomalies.
///
/// System properties: `moldau.chaos.minutes` (2) is the duration of fault injection;
/// `moldau.chaos.nodes` (3) is a comma-separated list of cluster sizes to test in sequence;
/// `moldau.chaos.seed` selects the fault schedule.
@Tag(Tier.FULL)
class ChaosRunIT {
    private static final String MINUTES = System.getProperty("moldau.chaos.minutes", "2");
    private static final String SEED = System.getProperty("moldau.chaos.seed", "5");

    static Stream<String> nodes() {
        return Stream.of(System.getProperty("moldau.chaos.nodes", "3").split(","));
    }

    @ParameterizedTest
    @MethodSource("nodes")
    void noRecordIsLostUnderFaults(String nodes) throws Exception {
        // given
        var out = AcceptanceSupport.workDirectory().resolve("chaos-run-" + nodes);

        // when
        var run =
                CliInvocation.run(
                        Duration.ofMinutes(5)
                                .plusSeconds((long) (Double.parseDouble(MINUTES) * 60)),
                        "chaos",
                        "run",
                        "--nodes",
                        nodes,
                        "--minutes",
                        MINUTES,
                        "--seed",
                        SEED,
                        "--out",
                        out.toString());

        // then
        System.out.println(run.output());
        assertThat(run.output()).contains("chaos: passed");
        assertThat(run.exitStatus()).isZero();
        assertThat(Files.readString(out.resolve("report.html"))).contains("</html>");
        assertThat(Pattern.compile("reverted after").matcher(run.output()).results().count())
                .as("faults")
                .isGreaterThanOrEqualTo((long) (2 * Double.parseDouble(MINUTES)));
    }

    @Test
    void nodesAgreeOnTheMembersAfterChangesDuringPartitions() {
        // given
        var out = AcceptanceSupport.workDirectory().resolve("chaos-run-members");

        // when
        var run =
                CliInvocation.run(
                        Duration.ofMinutes(10)
                                .plusSeconds((long) (Double.parseDouble(MINUTES) * 60)),
                        "chaos",
                        "run",
                        "--minutes",
                        MINUTES,
                        "--seed",
                        SEED,
                        "--faults",
                        "members,links",
                        "--out",
                        out.toString());

        // then
        assertThat(run.output())
                .containsPattern("member changes +[1-9]\\d* completed")
                .contains("all nodes have the voters [1, 2, 3]", "chaos: passed");
    }

    @Test
    void thePythonClientsWriteAndReadWithTlsAndScram() throws Exception {
        // given
        var out = AcceptanceSupport.workDirectory().resolve("chaos-run-secure");

        // when
        var run =
                CliInvocation.run(
                        Duration.ofMinutes(5),
                        "chaos",
                        "run",
                        "--secure",
                        "--minutes",
                        "0.4",
                        "--seed",
                        SEED,
                        "--faults",
                        "elect",
                        "--workload",
                        "assign,librdkafka,kafka-python",
                        "--out",
                        out.toString());

        // then
        assertThat(run.output()).contains("chaos: passed");
        assertThat(Files.readAllLines(out.resolve("history.edn")))
                .filteredOn(line ->
                        line.matches(
                                ";.* (librdkafka|kafka-python)-(sender|reader): [1-9]\\d* records"))
                .hasSize(4);
    }

    @Test
    void noTieredRecordIsLostWhileTheStoreAndTheNodesFail() {
        // given
        var out = AcceptanceSupport.workDirectory().resolve("chaos-run-tiered");

        // when
        var run =
                CliInvocation.run(
                        Duration.ofMinutes(7)
                                .plusSeconds((long) (Double.parseDouble(MINUTES) * 30)),
                        "chaos",
                        "run",
                        "--tiered",
                        "--s3-server",
                        AcceptanceSupport.client("s3proxy").toString(),
                        "--minutes",
                        Double.toString(Double.parseDouble(MINUTES) / 2),
                        "--seed",
                        SEED,
                        "--faults",
                        "store,kill,pause,disk-loss",
                        "--workload",
                        "assign,txn",
                        "--out",
                        out.toString());

        // then
        assertThat(run.output())
                .contains("the S3 server: reverted", "were only in S3Proxy", "chaos: passed");
    }

    @Test
    void backupsDuringFaultsAreConsistent() {
        // given
        var out = AcceptanceSupport.workDirectory().resolve("chaos-run-backups");

        // when
        var run =
                CliInvocation.run(
                        Duration.ofMinutes(10),
                        "chaos",
                        "run",
                        "--backups",
                        "--max-restores",
                        "2",
                        "--minutes",
                        "0.5",
                        "--seed",
                        SEED,
                        "--faults",
                        "kill,pause,client-crash",
                        "--workload",
                        "group,txn",
                        "--out",
                        out.toString());

        // then
        assertThat(run.output())
                .containsSubsequence(
                        "deleted the disks",
                        "on 1 node",
                        "on 3 nodes",
                        "2 restored",
                        "chaos: passed");
    }

    @Test
    @Tag(Tier.NIGHT)
    void upgradesTheNodesDuringFaults() throws Exception {
        // given
        var released = ReleasedVersion.install("chaos-upgrade");
        released.select(Version.RELEASED);
        var out = AcceptanceSupport.workDirectory().resolve("chaos-run-upgrade");

        // when
        var run =
                CliInvocation.run(
                        Duration.ofMinutes(15),
                        "chaos",
                        "run",
                        "--minutes",
                        "4",
                        "--seed",
                        SEED,
                        "--faults",
                        "balance,partition",
                        "--workload",
                        "assign",
                        "--upgrade-from",
                        released.executable().toString(),
                        "--out",
                        out.toString());

        // then
        assertThat(run.output())
                .containsSubsequence(
                        "upgraded node 3",
                        "rolled back node 3",
                        "upgraded node 3",
                        "finalized feature level",
                        "chaos: passed")
                .contains("partitions lost a replica");
    }
}
