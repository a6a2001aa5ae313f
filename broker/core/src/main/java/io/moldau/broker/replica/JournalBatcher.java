package io.moldau.broker.replica;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.shard.Shard;
import io.moldau.log.journal.Journal;
import io.moldau.log.journal.JournalEntry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// Submits the appends that one shard has made to the logs of one directory to its journal
/// together, after the shard's current tasks. All partitions of a request so share one sync, and
/// each thread is woken once for them. An exception for one log does not affect the others.
/// Confined to the shard.
@NullMarked
public final class JournalBatcher {
    private final Shard shard;
    private final DataDir directory;
    private final Journal journal;
    private final Runnable submitTask = this::submit;
    private List<ReplicaLogFlusher> waiting = new ArrayList<>();

    public JournalBatcher(Shard shard, DataDir directory, Journal journal) {
        this.shard = shard;
        this.directory = directory;
        this.journal = journal;
    }

    void add(ReplicaLogFlusher flusher) {
        waiting.add(flusher);
        if (waiting.size() == 1) {
            shard.offer(submitTask);
        }
    }

    private void submit() {
        var flushers = waiting;
        waiting = new ArrayList<>();
        var entries = new ArrayList<JournalEntry>(flushers.size());
        var owners = new ArrayList<ReplicaLogFlusher>(flushers.size());
        for (var flusher : flushers) {
            shard.runInline(() -> flusher.addEntry(journal, entries));
            if (owners.size() < entries.size()) {
                owners.add(flusher);
            }
        }
        if (entries.isEmpty()) {
            return;
        }
        var awaited = directory.progress().begin();
        journal.submit(
                entries,
                () -> {
                    awaited.end();
                    shard.offer(() -> complete(owners, entries));
                });
    }

    private void complete(List<ReplicaLogFlusher> owners, List<JournalEntry> entries) {
        for (int i = 0; i < entries.size(); i++) {
            int index = i;
            shard.runInline(() -> owners.get(index).onJournaled(entries.get(index)));
        }
    }
}
