package io.moldau.cli.link;

import io.moldau.broker.link.report.LinkCondition;
import io.moldau.broker.link.report.LinkProgress;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.common.Poller;
import io.moldau.proto.link.LinkedTopic;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/// Waits until `link reverse` has taken effect: each partition's leader has compared its log with
/// the source's, and the source has accepted a write unless none is due.
@NullMarked
final class WriteBackStart {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /// A problem that lasts this long is not a change of leader.
    private static final long STALLED_MS_MAX = 5_000;

    private WriteBackStart() {}

    /// Returns the command's failure, or empty if the topics are being written back.
    ///
    /// @param before the progress of the topics before the request
    static Optional<CliException> await(LinkClient cluster, LinkProgress before, long timeoutMs)
            throws InterruptedException {
        var name = before.link().getName();
        var topics = before.topics().stream().map(LinkedTopic::getName).collect(Collectors.toSet());
        long healthyAtMs = before.nowMs();
        for (var poller = new Poller(POLL_INTERVAL, Duration.ofMillis(timeoutMs));
                ;
                poller.awaitNext()) {
            var now = cluster.progress(name).of(topics);
            if (now.condition() == LinkCondition.FAILED) {
                return Optional.of(
                        CliException.failure(
                                "The write-back has failed. " + String.join(" ", now.problems())));
            }
            var lag = now.lagRecords();
            boolean isStalled = now.condition() == LinkCondition.STALLED;
            // An open transaction can delay the first write beyond the timeout.
            if (lag != null
                    && !isStalled
                    && (lag == 0
                            || now.copiedOffsets() > before.copiedOffsets()
                            || poller.isLastAttempt())) {
                return Optional.empty();
            }
            healthyAtMs = isStalled ? healthyAtMs : now.nowMs();
            if (poller.isLastAttempt() || now.nowMs() - healthyAtMs >= STALLED_MS_MAX) {
                return Optional.of(unconfirmed(name, now));
            }
        }
    }

    private static CliException unconfirmed(String name, LinkProgress progress) {
        var problems = progress.problems();
        return new CliException(
                ExitStatus.UNCHECKED,
                "The write-back is requested, but has not begun in every partition. %s Follow it with: moldau link status %s --wait"
                        .formatted(
                                problems.isEmpty()
                                        ? "Some leaders have not compared their logs with the source's yet."
                                        : String.join(" ", problems),
                                name));
    }
}
