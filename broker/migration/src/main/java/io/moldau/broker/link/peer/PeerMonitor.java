package io.moldau.broker.link.peer;

import io.moldau.broker.link.client.SourceConfig;
import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.common.LinkException.Kind;
import io.moldau.broker.link.common.Signal;
import io.moldau.env.Tasks;
import io.moldau.proto.link.Contact;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.link.PairChange;
import io.moldau.proto.link.PairState;
import io.moldau.proto.link.PeerRequest;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Exchanges the state of a pair with the other cluster. Every node does so, because it must learn
/// of a promotion even while its own quorum is unavailable.
@NullMarked
public final class PeerMonitor implements Runnable {
    private static final Logger LOGGER = LoggerFactory.getLogger(PeerMonitor.class);
    private static final long INTERVAL_MS = 1_000;

    private static final long RECORD_INTERVAL_MS = 5_000;

    private final LinkContext link;
    private final Signal signal = new Signal();
    private volatile @Nullable PeerClient client;
    private volatile PairState announced = PairState.getDefaultInstance();
    private volatile Contact contact = Contact.getDefaultInstance();
    private CompletableFuture<?> recording = CompletableFuture.completedFuture(null);

    public PeerMonitor(LinkContext link) {
        this.link = link;
    }

    @Override
    public void run() {
        while (!signal.isStopped()) {
            var current = link.link();
            if (current != null && current.hasPair()) {
                Tasks.runSafely(() -> exchange(current), LOGGER, "peer monitor failed");
            }
            signal.await(INTERVAL_MS);
        }
        disconnect();
    }

    private void exchange(Link current) {
        announced = current.getPair().getOwn();
        boolean isController = link.image().controllerId() == link.nodeId();
        var stored = current.getPair().getContact();
        try {
            long askedMs = link.clock().wallMs();
            var request = PeerRequest.newBuilder().setWantsReport(isController && isDue(current));
            var response = connect(current).ask(link, request);
            if (!link.gate().isRenewed(current.getPair(), link.clock().wallMs())) {
                link.gate().renew(askedMs);
            }
            link.observe(response.getState());
            contact = Contact.newBuilder().setTimeMs(link.clock().wallMs()).build();
            if (response.hasReport()) {
                record(current, contact.toBuilder().setReport(response.getReport()));
            }
        } catch (LinkException e) {
            var problem = String.valueOf(e.getMessage());
            if (contact.getProblem().isEmpty() && !signal.isStopped()) {
                LOGGER.atWarn()
                        .addKeyValue("link", link.name())
                        .addKeyValue("reason", problem)
                        .log("no contact with the other cluster of the pair; retrying");
            }
            contact = contact.toBuilder().setProblem(problem).build();
            if (isController && !signal.isStopped() && !problem.equals(stored.getProblem())) {
                record(
                        current,
                        stored.toBuilder()
                                .setProblem(problem)
                                .setPeerHasLeft(e.is(Kind.NOT_IN_PAIR))
                                .setLoginRejected(e.is(Kind.LOGIN_REJECTED)));
            }
        }
    }

    /// A handover lasts only while the stored contact is recent.
    private boolean isDue(Link current) {
        var stored = current.getPair().getContact();
        return Math.abs(link.clock().wallMs() - stored.getTimeMs()) >= RECORD_INTERVAL_MS
                || current.getPair().hasHandover()
                || !stored.getProblem().isEmpty()
                || stored.getTimeMs() < current.getPair().getSinceMs();
    }

    /// Does not wait, because the exchanges must continue while the quorum is unavailable.
    private void record(Link current, Contact.Builder latest) {
        if (recording.isDone()) {
            var change =
                    PairChange.newBuilder()
                            .setEpoch(current.getPair().getOwn().getEpoch())
                            .setRecordContact(latest);
            recording = link.submit(LinkChange.newBuilder().setPair(change));
        }
    }

    private PeerClient connect(Link current) {
        var peer = client;
        if (peer == null || !peer.config().settings().equals(current.getSettings())) {
            disconnect();
            peer = new PeerClient(new SourceConfig(link.name(), current.getSettings()));
            client = peer;
        }
        return peer;
    }

    private void disconnect() {
        var peer = client;
        if (peer != null) {
            peer.close();
        }
    }

    /// Thread-safe.
    public Contact contact() {
        return contact;
    }

    /// Thread-safe.
    void askNow() {
        signal.wake();
    }

    /// Tells the peer at once if the role has changed. Thread-safe.
    public void onChanged(Link current) {
        if (!current.getPair().getOwn().equals(announced)) {
            signal.wake();
        }
    }

    /// Makes [#run()] return soon. Thread-safe.
    public void stop() {
        signal.stop();
        disconnect();
    }
}
