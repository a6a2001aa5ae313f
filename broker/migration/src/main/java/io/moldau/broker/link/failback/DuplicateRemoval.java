package io.moldau.broker.link.failback;

import io.moldau.broker.link.common.LinkException;
import io.moldau.proto.link.DropSaved;
import io.moldau.proto.link.LogProbe;
import io.moldau.proto.link.SavedBatch;
import io.moldau.proto.link.SavedDrop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.stream.Gatherers;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;

/// Makes the primary drop the batches that its promotion has saved, if this cluster's failback has
/// saved them too. It compares only what is on the disks, so it can be repeated. Blocks.
@NullMarked
record DuplicateRemoval(Primary primary, ClusterLogs local) {
    /// Limits the sizes of the messages, and of the primary's command.
    private static final int BATCHES_PER_REQUEST = 8_000;

    /// @param there lists the primary's batches that are not compared yet
    private record Comparison(LogProbe.Builder here, LogProbe.Builder there) {
        @Override
        public String toString() {
            return "the saved records of " + nameOf(here.build());
        }
    }

    void run() throws LinkException {
        var image = primary.link().image();
        var own = new HashMap<TopicPartition, LogProbe>();
        for (var rewind : image.links().rewinds().all()) {
            if (rewind.getPairEpoch() == primary.epoch() && SavedBatches.exist(rewind, image)) {
                var probe = SavedBatches.probeOf(rewind).build();
                own.put(nameOf(probe), probe);
            }
        }
        var all = new ArrayList<Comparison>();
        for (var there : own.isEmpty() ? List.<LogProbe>of() : primary.origins().getSavedList()) {
            var here = own.get(nameOf(there));
            if (here != null) {
                all.add(new Comparison(here.toBuilder(), there.toBuilder()));
            }
        }
        for (var part :
                all.stream()
                        .gather(Gatherers.windowFixed(ClusterLogs.PROBES_PER_REQUEST))
                        .toList()) {
            for (var pending = part; !pending.isEmpty(); ) {
                pending = compareNextBatches(pending);
            }
        }
    }

    private static TopicPartition nameOf(LogProbe probe) {
        return new TopicPartition(probe.getSaved().getTopic(), probe.getPartition());
    }

    /// Returns the comparisons that may have further batches.
    private List<Comparison> compareNextBatches(List<Comparison> pending) throws LinkException {
        int maxBatches = BATCHES_PER_REQUEST / pending.size();
        pending.forEach(each -> each.there().getSavedBuilder().setMaxBatches(maxBatches));
        var pages = primary.logs().probe(pending, Comparison::there);
        var listed = new ArrayList<Comparison>();
        for (int i = 0; i < pending.size(); i++) {
            var each = pending.get(i);
            var page = pages.get(i).getSavedList();
            if (!page.isEmpty()) {
                each.here().getSavedBuilder().clearAmong().addAllAmong(page);
                each.there().getSavedBuilder().setOffset(page.getLast().getNextOffset());
                listed.add(each);
            }
        }
        var held = local.probe(listed, Comparison::here);
        var request = DropSaved.newBuilder();
        for (int i = 0; i < listed.size(); i++) {
            var there = listed.get(i).there();
            var ranges =
                    rangesOf(
                            listed.get(i).here().getSaved().getAmongList(),
                            held.get(i).getSavedList());
            if (!ranges.isEmpty()) {
                request.addEntriesBuilder()
                        .setTopicId(there.getTopicId())
                        .setPartition(there.getPartition())
                        .setDrop(
                                SavedDrop.newBuilder()
                                        .setRewindId(there.getSaved().getRewindId())
                                        .addAllRanges(ranges));
            }
        }
        if (request.getEntriesCount() > 0) {
            primary.drop(request.build());
        }
        return listed.stream()
                .filter(each -> each.here().getSaved().getAmongCount() == maxBatches)
                .toList();
    }

    /// Returns the first offset and the end of each run of listed batches that are held.
    private static List<Long> rangesOf(List<SavedBatch> listed, List<SavedBatch> held) {
        var duplicates = new HashSet<>(held);
        var ranges = new ArrayList<Long>();
        boolean continues = false;
        for (var batch : listed) {
            boolean isDuplicate = duplicates.contains(batch);
            if (isDuplicate && continues) {
                ranges.set(ranges.size() - 1, batch.getNextOffset());
            } else if (isDuplicate) {
                ranges.addAll(List.of(batch.getBaseOffset(), batch.getNextOffset()));
            }
            continues = isDuplicate;
        }
        return ranges;
    }
}
