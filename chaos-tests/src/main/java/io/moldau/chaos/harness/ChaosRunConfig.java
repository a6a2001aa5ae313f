package io.moldau.chaos.harness;

import io.moldau.chaos.fault.FaultKind;
import io.moldau.chaos.run.ExternalCluster;
import io.moldau.chaos.store.S3Program;
import io.moldau.chaos.workload.WorkloadKind;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The configuration of a run.
///
/// @param nodes the number of nodes to start if there is no target
/// @param duration how long faults are injected, excluding startup, recovery and the final read
/// @param recordsPerSecond the maximum rate of all producers combined
/// @param outputDirectory the directory for the history, the report and the nodes' data
/// @param keepData whether to keep the nodes' directories if the run passes
/// @param executable the executable that runs the nodes
/// @param upgradeFrom the executable that runs the nodes until they are upgraded during the run
/// @param overrides the node settings, as `key=value`
/// @param replay the command line that reproduces the fault schedule
/// @param secure whether the nodes require TLS, SCRAM and ACLs
/// @param store the S3 server to start, if any
/// @param tiered whether the topics are tiered into that server
/// @param maxRestores how many backups are restored after the run, at most; 0 for no backups
public record ChaosRunConfig(
        int nodes,
        Duration duration,
        int recordsPerSecond,
        int topics,
        int partitions,
        long seed,
        Set<FaultKind> faults,
        Set<WorkloadKind> workloads,
        Path outputDirectory,
        boolean keepData,
        Path executable,
        Optional<Path> upgradeFrom,
        List<String> overrides,
        Optional<Target> target,
        String replay,
        boolean secure,
        Optional<S3Program> store,
        boolean tiered,
        int maxRestores) {
    public ChaosRunConfig {
        faults = Set.copyOf(faults);
        workloads = Set.copyOf(workloads);
        overrides = List.copyOf(overrides);
    }

    boolean changesMembers() {
        return target.isEmpty()
                && faults.stream().anyMatch(kind -> kind.family() == FaultKind.Family.MEMBERS);
    }

    boolean hasBackups() {
        return maxRestores > 0;
    }

    /// Returns the time that the overrides add until a failed node is replaced as leader or removed
    /// from the ISR.
    Duration overriddenTimeouts() {
        return Duration.ofMillis(
                overrides.stream()
                        .filter(setting ->
                                setting.matches(
                                        "(broker\\.session\\.timeout|replica\\.lag\\.time\\.max)\\.ms=\\d{1,9}"))
                        .mapToLong(setting ->
                                Long.parseLong(setting.substring(setting.indexOf('=') + 1)))
                        .sum());
    }

    /// An external cluster.
    ///
    /// @param name the display name, such as `Apache Kafka 4.3.1`
    /// @param commands the shell commands that stop and start its nodes
    public record Target(
            String name, String bootstrap, Map<ExternalCluster.Action, String> commands) {
        public Target {
            commands = Map.copyOf(commands);
        }
    }
}
