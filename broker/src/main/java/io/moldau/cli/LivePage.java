package io.moldau.cli;

import io.moldau.cli.top.Key;
import io.moldau.cli.top.Reading;
import io.moldau.cli.top.Screen;
import io.moldau.cli.top.Size;
import io.moldau.cli.top.Snapshot;
import io.moldau.cli.top.View;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// Runs the interactive display of `moldau top` until the user quits. One thread scrapes the
/// cluster, one reads the keyboard, and the calling thread draws.
final class LivePage {
    private static final long LOOK_MS = 1_000;

    /// The pause between scrapes is at least this multiple of the slowest scrape, which limits the
    /// load on nodes with many partitions.
    private static final int REST_FACTOR = 3;

    private sealed interface Event {}

    private record Typed(List<Key> keys) implements Event {}

    private record Changed(Snapshot snapshot) implements Event {}

    private record Unanswered(String why) implements Event {}

    /// The scraper thread died, so the display would never be updated again.
    private record Broken(Throwable mistake) implements Event {}

    private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();
    private final Terminal terminal;
    private final ClusterReader cluster;
    private final long pauseMs;
    private Snapshot snapshot;
    private View view = View.OVERVIEW;
    private Size size;

    /// @param first the snapshot to show until the next scrape
    LivePage(Terminal terminal, ClusterReader cluster, long pauseMs, Snapshot first)
            throws IOException, InterruptedException {
        this.terminal = terminal;
        this.cluster = cluster;
        this.pauseMs = pauseMs;
        this.snapshot = first;
        this.size = terminal.size();
    }

    /// @param last the later of the two scrapes in the first snapshot
    void run(Reading last) throws IOException, InterruptedException {
        Thread.ofPlatform().daemon().name("read-keys").start(this::readKeys);
        var reader =
                Thread.ofVirtual()
                        .name("read-cluster")
                        .uncaughtExceptionHandler((_, mistake) -> events.add(new Broken(mistake)))
                        .start(() -> readCluster(last));
        try {
            boolean stays = true;
            while (stays) {
                terminal.show(Screen.lines(snapshot, view, size));
                var event = events.poll(LOOK_MS, TimeUnit.MILLISECONDS);
                stays = event == null || on(event);
                if (!(event instanceof Typed)) {
                    size = terminal.size();
                }
            }
        } finally {
            reader.interrupt();
        }
    }

    /// @return false if the user quit
    private boolean on(Event event) {
        switch (event) {
            case Changed changed -> snapshot = changed.snapshot();
            case Unanswered unanswered -> snapshot = snapshot.outdated(unanswered.why());
            case Broken broken -> throw new IllegalStateException(broken.mistake());
            case Typed typed -> {
                for (var key : typed.keys()) {
                    if (key.isQuit()) {
                        return false;
                    }
                    view = view.after(key, snapshot);
                }
            }
        }
        return true;
    }

    private void readKeys() {
        try {
            while (true) {
                events.add(new Typed(terminal.read()));
            }
        } catch (IOException gone) {
            events.add(new Typed(List.of(Key.QUIT)));
        }
    }

    private void readCluster(Reading first) {
        var last = first;
        long restMs = pauseMs;
        while (!Thread.currentThread().isInterrupted()) {
            try {
                TimeUnit.MILLISECONDS.sleep(restMs);
                var next = cluster.read();
                restMs = Math.max(pauseMs, REST_FACTOR * cluster.slowestMs());
                events.add(new Changed(Snapshot.between(last, next)));
                last = next;
            } catch (InterruptedException left) {
                return;
            } catch (Exception failure) {
                events.add(new Unanswered(Failures.explained(failure).getMessage()));
            }
        }
    }
}
