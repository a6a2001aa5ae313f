package io.moldau.quorum;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CommittedOffsets;
import io.moldau.metadata.CutListener;
import io.moldau.metadata.ImageListener;
import io.moldau.metadata.machine.MetadataState;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Publishes the latest image and the committed offsets to all readers.
///
/// The apply thread writes, and so does a separate thread when the leader changes. Writers are
/// serialized; readers never block. The published state never goes backwards.
///
/// Listeners run under this object's lock, and take Ratis's lock if they submit a command. A thread
/// that holds Ratis's lock must therefore never wait for this one.
final class PublishedState {
    private static final Logger LOGGER = LoggerFactory.getLogger(PublishedState.class);

    private final List<ImageListener> listeners = new CopyOnWriteArrayList<>();
    private final Executor controllerPublisher;
    private volatile int controllerId = ClusterImage.NO_CONTROLLER;
    private volatile CutListener cutListener = (_, _) -> {};
    private volatile ClusterImage image = ClusterImage.empty();
    private volatile CommittedOffsets offsets = new MetadataState().offsets();

    private final AtomicReference<ClusterImage> formerImage =
            new AtomicReference<>(ClusterImage.empty());

    PublishedState() {
        this(task -> Thread.ofPlatform().name("quorum-publish").daemon(true).start(task));
    }

    /// @param controllerPublisher runs the publication of a new controller
    PublishedState(Executor controllerPublisher) {
        this.controllerPublisher = controllerPublisher;
    }

    ClusterImage image() {
        return image;
    }

    CommittedOffsets offsets() {
        return offsets;
    }

    void setFormerImage(ClusterImage stored) {
        formerImage.set(stored);
    }

    ClusterImage takeFormerImage() {
        return formerImage.getAndSet(ClusterImage.empty());
    }

    void listen(ImageListener listener) {
        listeners.add(listener);
    }

    /// Passes the current image to `begin` and every later image to `listener`. No image is missed,
    /// because none is published until `begin` returns.
    synchronized void follow(Consumer<ClusterImage> begin, ImageListener listener) {
        begin.accept(image);
        listeners.add(listener);
    }

    synchronized void publish(MetadataState state) {
        var applied = state.image();
        if (applied.appliedIndex() >= image.appliedIndex()) {
            offsets = state.offsets();
            replace(applied.withController(controllerId));
        }
    }

    void listenForCuts(CutListener listener) {
        cutListener = listener;
    }

    /// Called after [#publish] for an entry that has begun a backup.
    synchronized void onCut(MetadataState state) {
        if (state.image().appliedIndex() == image.appliedIndex()) {
            cutListener.onCut(image, state.offsetTable()::capture);
        }
    }

    /// Does not wait, because Ratis calls this with its lock. The controller is published soon, and
    /// at the latest with the next entry.
    void setController(int nodeId) {
        controllerId = nodeId;
        controllerPublisher.execute(this::publishController);
    }

    private synchronized void publishController() {
        replace(image.withController(controllerId));
    }

    private void replace(ClusterImage next) {
        var before = image;
        image = next;
        if (next.differsFrom(before)) {
            listeners.forEach(listener -> notifyListener(listener, before, next));
        }
    }

    /// During shutdown a listener's executor stops before the quorum does. Its rejection must not
    /// fail the apply thread.
    private static void notifyListener(
            ImageListener listener, ClusterImage before, ClusterImage next) {
        try {
            listener.onImageChanged(before, next);
        } catch (RejectedExecutionException rejected) {
            LOGGER.atDebug().setCause(rejected).log("image listener has shut down");
        }
    }
}
