package io.moldau.broker.link.cut;

import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.common.Signal;
import io.moldau.metadata.link.Pairs;
import io.moldau.proto.link.LinkChange;
import org.jspecify.annotations.NullMarked;

/// Waits on any node of a standby for a cut that includes what the primary has now. Must not run on
/// the link controller's thread.
@NullMarked
public final class CutWait {
    private static final long POLL_MS = 25;

    private CutWait() {}

    /// Returns what is still missing after the timeout, or an empty string.
    public static String await(LinkContext link, long timeoutMs) throws LinkException {
        long startMs = link.nowMs();
        link.apply(LinkChange.newBuilder().setRequestCut(true));
        long requests = link.requireLink().getCutRequests();
        var backoff = new Signal();
        while (true) {
            var current = link.requireLink();
            if (current.getCut().getServedRequests() >= requests) {
                return "";
            }
            if (current.getPaused()
                    || !Pairs.mayCopy(current)
                    || link.nowMs() - startMs >= timeoutMs) {
                return current.getCutProblem().isEmpty()
                        ? "the offsets of the groups"
                        : current.getCutProblem();
            }
            backoff.await(POLL_MS);
        }
    }
}
