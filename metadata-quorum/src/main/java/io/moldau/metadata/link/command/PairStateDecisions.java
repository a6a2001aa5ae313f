package io.moldau.metadata.link.command;

import static io.moldau.metadata.link.command.LinkEdits.put;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.decision.Decision;
import io.moldau.metadata.link.Links;
import io.moldau.metadata.link.Pairs;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.PairChange;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/// Records which state a standby has copied; see `state_copy.proto`.
@NullMarked
final class PairStateDecisions {
    private PairStateDecisions() {}

    static Decision record(Link link, PairChange change, ClusterImage image) {
        var record = change.getRecordState();
        var changed = link.toBuilder();
        var pair = changed.getPairBuilder();
        if (record.getSerial() > Pairs.serialOf(link.getPair())) {
            pair.getStateSerialBuilder().setEpoch(change.getEpoch()).setValue(record.getSerial());
        }
        var times = new TreeMap<>(pair.getCopiedMsMap());
        record.getCopiedList().forEach(kind -> times.put(kind, change.getTimeMs()));
        pair.clearCopiedMs().putAllCopiedMs(times);
        var links = image.links().with(changed.build());
        for (var entry : record.getDefaultOverridesMap().entrySet()) {
            var topic = LinkedTopicDecisions.find(entry.getKey(), image);
            if (topic != null && Links.isCopy(topic)) {
                var values = new TreeMap<>(entry.getValue().getValuesMap());
                links =
                        links.with(
                                topic.toBuilder()
                                        .clearDefaultOverrides()
                                        .putAllDefaultOverrides(values)
                                        .build());
            }
        }
        return put(links, image);
    }
}
