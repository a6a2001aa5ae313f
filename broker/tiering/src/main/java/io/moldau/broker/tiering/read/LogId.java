package io.moldau.broker.tiering.read;

import io.moldau.proto.tiering.TieredLog;

/// Identifies a remote log. The record at one of its offsets never changes.
record LogId(String topicId, long generation, int partition, int rewoundEpoch) {
    static LogId of(TieredLog log) {
        return new LogId(
                log.getTopicId(), log.getGeneration(), log.getPartition(), log.getRewoundEpoch());
    }
}
