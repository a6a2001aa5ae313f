package io.moldau.chaos.workload;

import io.moldau.chaos.timeline.LoadSample;
import io.moldau.chaos.timeline.Stall;
import java.nio.file.Path;
import java.util.List;

/// The result of a workload.
///
/// @param history the history of the producers and consumers
/// @param metadataHistory the history of the admin clients; it has no operations if that workload
///   did not run
/// @param samples one sample per second
/// @param clients the client libraries and protocols that ran
/// @param skipped the requested workloads that were skipped, each with its reason
/// @param finalReadComplete whether the final read reached the last acknowledged offset of every
///   partition
/// @param stalls the stalls of a `read_committed` consumer of all partitions
/// @param problems errors that clients received and that fail the run
public record WorkloadResult(
        Path history,
        Path metadataHistory,
        List<LoadSample> samples,
        List<String> clients,
        List<String> skipped,
        boolean finalReadComplete,
        List<Stall> stalls,
        List<String> problems) {
    public WorkloadResult {
        samples = List.copyOf(samples);
        skipped = List.copyOf(skipped);
    }
}
