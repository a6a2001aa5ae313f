package io.moldau.broker.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.SettingSources;
import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.pair.WriteGate;
import io.moldau.env.Clock;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CommittedOffsets;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Role;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/// The metadata of a node that a test pauses. After a pause, it is outdated until the node's next
/// barrier or command.
public final class PausingStore implements MetadataStore {
    private final MetadataStore quorum;
    private final int nodeId;
    private ClusterImage outdated;
    private ThrowingCallable nextPause;
    private boolean isStopped;

    public PausingStore(MetadataStore quorum) {
        this(quorum, 1);
    }

    public PausingStore(MetadataStore quorum, int nodeId) {
        this.quorum = quorum;
        this.nodeId = nodeId;
    }

    /// Pauses the node now, for as long as the work of the other nodes takes.
    public void pause(ThrowingCallable others) {
        outdated = image();
        assertThat(catchThrowable(others)).isNull();
    }

    /// Pauses the node when its next barrier or command has just succeeded.
    public void pauseAfterNextCheck(ThrowingCallable others) {
        nextPause = others;
    }

    /// Ends the node's work at its next barrier or command.
    public void stop() {
        isStopped = true;
    }

    private void checkRunning() {
        if (isStopped) {
            throw new IllegalStateException("the node has stopped");
        }
    }

    private <T> T afterCheck(T result) {
        outdated = null;
        var others = nextPause;
        nextPause = null;
        if (others != null) {
            pause(others);
        }
        return result;
    }

    /// Returns the node's view of the link `old`.
    public LinkContext link() {
        return new LinkContext(
                "old",
                nodeId,
                this,
                this::submit,
                () -> BrokerConfig.load(SettingSources.of(Map.of())),
                Clock.system(),
                new WriteGate(Clock.system()));
    }

    @Override
    public ClusterImage image() {
        return outdated == null ? quorum.image() : outdated;
    }

    @Override
    public CommittedOffsets offsets() {
        return quorum.offsets();
    }

    @Override
    public CompletableFuture<?> barrier() {
        checkRunning();
        return afterCheck(quorum.barrier());
    }

    @Override
    public CompletableFuture<Outcome> submit(Role role, MetadataCommand command) {
        checkRunning();
        return afterCheck(quorum.submit(role, command));
    }
}
