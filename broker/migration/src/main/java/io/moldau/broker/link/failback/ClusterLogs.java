package io.moldau.broker.link.failback;

import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.common.Signal;
import io.moldau.proto.link.LogProbe;
import io.moldau.proto.link.ProbeRequest;
import io.moldau.proto.link.ProbeResponse;
import io.moldau.proto.link.ProbeResult;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Gatherers;
import org.jspecify.annotations.NullMarked;

/// The logs of one of the two clusters, of which many are probed with one request.
///
/// @param cluster its name in a message
@NullMarked
record ClusterLogs(String cluster, Transport transport) {
    static final int PROBES_PER_REQUEST = 500;

    /// A read from the object store may complete only after the first attempt.
    private static final int ATTEMPTS = 4;

    private static final long BACKOFF_MS = 500;

    interface Transport {
        ProbeResponse send(ProbeRequest.Builder request) throws LinkException;
    }

    /// Sees the whole logs, because all of their records are saved.
    static ClusterLogs local(LogProbes probes) {
        return new ClusterLogs("this cluster", request -> probes.probe(request.build()));
    }

    /// Returns the result for each item, whose string is the name of its partition.
    <T> List<ProbeResult> probe(List<T> items, Function<T, LogProbe.Builder> probeOf)
            throws LinkException {
        var results = new ArrayList<ProbeResult>();
        for (var part : items.stream().gather(Gatherers.windowFixed(PROBES_PER_REQUEST)).toList()) {
            var request = ProbeRequest.newBuilder();
            part.forEach(item -> request.addProbes(probeOf.apply(item)));
            results.addAll(send(request, part));
        }
        return results;
    }

    private List<ProbeResult> send(ProbeRequest.Builder request, List<?> items)
            throws LinkException {
        for (int attempt = 1; ; attempt++) {
            var results = transport.send(request).getResultsList();
            int failed = results.indexOf(PartitionProbe.UNAVAILABLE);
            if (failed < 0) {
                return results;
            }
            if (attempt == ATTEMPTS) {
                throw LinkException.retriable(
                        "cannot read %s in %s: it has no leader, too few of its replicas are in sync, or its storage has failed"
                                .formatted(items.get(failed), cluster));
            }
            new Signal().await(BACKOFF_MS);
        }
    }
}
