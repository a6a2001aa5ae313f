package io.moldau.metadata.tier;

import io.moldau.proto.tiering.TieredLog;
import io.moldau.proto.tiering.TieredTopicSnapshot;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// A topic with `remote.storage.enable=true`, which may be in the trash.
///
/// @param logs the partitions whose state is not the initial one
public record TieredTopic(Uuid id, long generation, PMap<Integer, TieredLog> logs) {
    static TieredTopic of(Uuid id, long generation) {
        return new TieredTopic(id, generation, HashTreePMap.empty());
    }

    public static TieredTopic of(TieredTopicSnapshot snapshot) {
        var topic = of(Uuid.fromString(snapshot.getTopicId()), snapshot.getGeneration());
        for (var log : snapshot.getLogsList()) {
            topic = topic.with(log);
        }
        return topic;
    }

    public TieredLog log(int partition) {
        var log = logs.get(partition);
        return log != null
                ? log
                : TieredLog.newBuilder()
                        .setTopicId(id.toString())
                        .setGeneration(generation)
                        .setPartition(partition)
                        .build();
    }

    public TieredTopic with(TieredLog log) {
        return new TieredTopic(id, generation, logs.plus(log.getPartition(), log));
    }

    public TieredTopicSnapshot toSnapshot() {
        return TieredTopicSnapshot.newBuilder()
                .setTopicId(id.toString())
                .setGeneration(generation)
                .addAllLogs(new TreeMap<>(logs).values())
                .build();
    }
}
