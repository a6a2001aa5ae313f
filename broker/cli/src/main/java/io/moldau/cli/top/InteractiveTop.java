package io.moldau.cli.top;

import io.moldau.cli.common.CliErrors;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// Runs the interactive display of `moldau top` until the user quits. One thread scrapes the
/// cluster, one reads the keyboard, and the calling thread draws.
final class InteractiveTop {
    private static final long REDRAW_INTERVAL_MS = 1_000;

    /// The pause between scrapes is at least this multiple of the slowest scrape, which limits the
    /// load on nodes with many partitions.
    private static final int BACKOFF_FACTOR = 3;

    private sealed interface Event {}

    private record KeysPressed(List<KeyPress> keys) implements Event {}

    private record SnapshotUpdated(TopSnapshot snapshot, long nextScrapeAtMs) implements Event {}

    private record ScrapeFailed(String reason) implements Event {}

    /// The scraper thread died, so the display would never be updated again.
    private record ScraperDied(Throwable cause) implements Event {}

    private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();
    private final Terminal terminal;
    private final ClusterMetricsScraper scraper;
    private final long pauseMs;
    private TopSnapshot snapshot;

    /// On the wall clock, which also advances while the machine is suspended.
    private long nextScrapeAtMs;

    private TopView view = TopView.OVERVIEW;
    private TerminalSize size;

    /// @param first the snapshot to show until the next scrape
    InteractiveTop(
            Terminal terminal, ClusterMetricsScraper scraper, long pauseMs, TopSnapshot first)
            throws IOException, InterruptedException {
        this.terminal = terminal;
        this.scraper = scraper;
        this.pauseMs = pauseMs;
        this.snapshot = first;
        this.nextScrapeAtMs = System.currentTimeMillis() + pauseMs;
        this.size = terminal.size();
    }

    /// @param last the later of the two scrapes in the first snapshot
    void run(ClusterScrape last) throws IOException, InterruptedException {
        Thread.ofPlatform().daemon().name("read-keys").start(this::readKeys);
        var scraperThread =
                Thread.ofVirtual()
                        .name("read-cluster")
                        .uncaughtExceptionHandler((_, cause) -> events.add(new ScraperDied(cause)))
                        .start(() -> scrapeLoop(last));
        try {
            boolean running = true;
            while (running) {
                snapshot = snapshot.staleIfOverdue(System.currentTimeMillis() - nextScrapeAtMs);
                terminal.show(TopScreen.lines(snapshot, view, size));
                var event = events.poll(REDRAW_INTERVAL_MS, TimeUnit.MILLISECONDS);
                running = event == null || handle(event);
                if (!(event instanceof KeysPressed)) {
                    size = terminal.size();
                }
            }
        } finally {
            scraperThread.interrupt();
        }
    }

    /// @return false if the user quit
    private boolean handle(Event event) {
        switch (event) {
            case SnapshotUpdated updated -> {
                snapshot = updated.snapshot();
                nextScrapeAtMs = updated.nextScrapeAtMs();
            }
            case ScrapeFailed failed -> snapshot = snapshot.stale(failed.reason());
            case ScraperDied died -> throw new IllegalStateException(died.cause());
            case KeysPressed pressed -> {
                for (var key : pressed.keys()) {
                    if (key.isQuit()) {
                        return false;
                    }
                    view = view.onKey(key, snapshot);
                }
            }
        }
        return true;
    }

    private void readKeys() {
        try {
            while (true) {
                events.add(new KeysPressed(terminal.read()));
            }
        } catch (IOException closed) {
            events.add(new KeysPressed(List.of(KeyPress.QUIT)));
        }
    }

    private void scrapeLoop(ClusterScrape first) {
        var last = first;
        long delayMs = pauseMs;
        while (!Thread.currentThread().isInterrupted()) {
            try {
                TimeUnit.MILLISECONDS.sleep(delayMs);
                var next = scraper.scrape();
                delayMs = Math.max(pauseMs, BACKOFF_FACTOR * scraper.slowestMs());
                events.add(
                        new SnapshotUpdated(
                                TopSnapshot.between(last, next),
                                System.currentTimeMillis() + delayMs));
                last = next;
            } catch (InterruptedException interrupted) {
                return;
            } catch (Exception failure) {
                events.add(new ScrapeFailed(CliErrors.toCliException(failure).getMessage()));
            }
        }
    }
}
