package io.moldau.benchmarks.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class OptionsTest {
    private static Options parse(String... arguments) {
        var options = new Options();
        new CommandLine(options).setCaseInsensitiveEnumValuesAllowed(true).parseArgs(arguments);
        options.validate();
        return options;
    }

    @Test
    void defaultWorkloadsIncludeFailoverOnlyOnThreeNodes() {
        assertThat(parse().selectedWorkloads())
                .contains(Workload.PRODUCE)
                .doesNotContain(Workload.FAILOVER, Workload.FAILOVER_CONTROLLER);
        assertThat(parse("--nodes=3").selectedWorkloads()).containsExactly(Workload.values());
    }

    @Test
    void selectedWorkloadsAndSystemsKeepTheirOrder() {
        var options = parse("--workloads=startup,produce-small", "--systems=moldau,kafka");

        assertThat(options.selectedWorkloads())
                .containsExactly(Workload.STARTUP, Workload.PRODUCE_SMALL);
        assertThat(options.systems).containsExactly(BrokerType.MOLDAU, BrokerType.KAFKA);
    }

    @Test
    void aBaselineTakesThePlaceOfKafka() {
        var options = parse("--baseline=old", "--moldau=new");

        assertThat(options.systems).containsExactly(BrokerType.BASELINE, BrokerType.MOLDAU);
        assertThat(options.systems)
                .map(options::executableOf)
                .containsExactly(Path.of("old"), Path.of("new"));
        assertThat(parse("--baseline=old", "--systems=moldau,baseline").systems)
                .containsExactly(BrokerType.MOLDAU, BrokerType.BASELINE);
        assertThatThrownBy(() -> parse("--systems=baseline")).hasMessageContaining("--baseline");
        assertThatThrownBy(() -> parse("--baseline=old", "--systems=moldau"))
                .hasMessageContaining("--systems");
    }

    @Test
    void onlySteadyChangesTheWarmupAndTheRounds() {
        assertThat(parse("--warmup=175").loadBeforeRoundSeconds()).isEqualTo(175);
        assertThat(parse().measuredRounds()).isEqualTo(1);
        assertThat(parse("--steady").loadBeforeRoundSeconds()).isEqualTo(2);
        assertThat(parse("--steady").measuredRounds()).isEqualTo(6);
    }

    @Test
    void invalidValuesAreRejected() {
        assertThatThrownBy(() -> parse("--reuse-clusters")).hasMessageContaining("--steady");
        assertThatThrownBy(
                        () -> parse("--steady", "--reuse-clusters", "--workloads=produce,startup"))
                .hasMessageContaining("startup needs clusters of its own");
        assertThatThrownBy(() -> parse("--windows=5-15,10-20")).hasMessageContaining("overlap");
        assertThatThrownBy(() -> parse("--windows=5")).hasMessageContaining("range of seconds");
        assertThatThrownBy(() -> parse("--rates=0")).hasMessageContaining("--rates");
        assertThatThrownBy(() -> parse("--crowd=0")).hasMessageContaining("--crowd");
        assertThatThrownBy(() -> parse("--nodes=2")).hasMessage("--nodes must be 1 or 3");
        assertThatThrownBy(() -> parse("--duration=0")).hasMessageContaining("--duration");
        assertThatThrownBy(() -> parse("--partitions=15")).hasMessageContaining("multiple of 10");
        assertThatThrownBy(() -> parse("--workloads=failover")).hasMessageContaining("--nodes 3");
    }

    @Test
    void aGrowingClusterStartsWithThreeNodesWhoseHeapsAreLimited() {
        assertThat(parse("--grow-nodes=3,12").nodes).isEqualTo(3);
        assertThat(parse("--grow-nodes=3,12").brokerJvmOptions()).contains("-Xmx384m");
        assertThat(parse("--grow-topics=2500").brokerJvmOptions()).contains("-Xmx3072m");
        assertThat(parse("--grow-topics=2500", "--heap=512").brokerJvmOptions())
                .contains("-Xmx512m");
        assertThat(parse("--workloads=produce").brokerJvmOptions()).isEmpty();
    }

    @Test
    void invalidGrowthIsRejected() {
        assertThatThrownBy(() -> parse("--grow-nodes=12,3")).hasMessageContaining("between 13");
        assertThatThrownBy(() -> parse("--grow-topics=2000")).hasMessageContaining("--one-by-one");
        assertThatThrownBy(() -> parse("--grow-nodes=3", "--grow-topics=5000"))
                .hasMessageContaining("separate");
        assertThatThrownBy(() -> parse("--grow-nodes=3", "--steady"))
                .hasMessageContaining("excludes");
        assertThatThrownBy(() -> parse("--heap=512")).hasMessageContaining("--heap needs");
    }

    @Test
    void missingFilesAreReportedWithARemedy(@TempDir Path empty) {
        assertThatThrownBy(parse("--systems=moldau", "--moldau=" + empty)::requireFiles)
                .hasMessageContainingAll("no Moldau executable", "--build");
        assertThatThrownBy(parse("--systems=baseline", "--baseline=" + empty)::requireFiles)
                .hasMessageContainingAll("no Moldau executable", "--baseline");
        assertThatThrownBy(parse("--systems=kafka", "--kafka-libs=" + empty)::requireFiles)
                .hasMessageContainingAll("no Kafka broker jar", "--build");
    }
}
