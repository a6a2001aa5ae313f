package io.moldau.broker.kafkaimport;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.ImportEntry;
import io.moldau.metadata.share.SharePartitionImage;
import io.moldau.metadata.share.SharePartitionImage.Range;
import io.moldau.metadata.share.SharePartitionImage.State;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.coordinator.share.generated.ShareSnapshotKey;
import org.apache.kafka.coordinator.share.generated.ShareSnapshotValue;
import org.apache.kafka.coordinator.share.generated.ShareUpdateValue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShareStateLogTest {
    private static final Uuid TOPIC_ID = new Uuid(1, 2);
    private static final int AVAILABLE = 0;
    private static final int ACKNOWLEDGED = 2;
    private static final int ARCHIVED = 4;

    private final ShareStateLog log = new ShareStateLog();
    private final ImportFindings findings = new ImportFindings();

    private void append(int type, @Nullable ApiMessage value) {
        var key = new ShareSnapshotKey().setGroupId("workers").setTopicId(TOPIC_ID);
        var record =
                new SimpleRecord(
                        MessageUtil.toVersionPrefixedBytes((short) type, key),
                        value == null
                                ? null
                                : MessageUtil.toVersionPrefixedBytes((short) 0, value));
        MemoryRecords.withRecords(Compression.NONE, record).batches().forEach(log::replay);
    }

    private void update(long start, long first, long last, int state, int count) {
        var batch =
                new ShareUpdateValue.StateBatch()
                        .setFirstOffset(first)
                        .setLastOffset(last)
                        .setDeliveryState((byte) state)
                        .setDeliveryCount((short) count);
        append(1, new ShareUpdateValue().setStartOffset(start).setStateBatches(List.of(batch)));
    }

    private SharePartitionImage state() {
        return ((ImportEntry.ShareGroup) log.entries(findings).getFirst())
                .group()
                .partitions(TOPIC_ID)
                .get(0);
    }

    @Test
    void combinesOverlappingUpdatesAndKeepsGapsAvailable() {
        append(0, new ShareSnapshotValue().setStartOffset(-1));
        update(0, 0, 9, AVAILABLE, 1);
        update(2, 0, 3, ACKNOWLEDGED, 2);
        update(-1, 6, 6, ARCHIVED, 1);
        update(-1, 7, 7, ACKNOWLEDGED, 2);
        update(-1, 7, 9, AVAILABLE, 2);
        update(-1, 15, 15, ACKNOWLEDGED, 1);

        assertThat(state().startOffset()).isEqualTo(4);
        assertThat(state().ranges())
                .containsExactly(
                        new Range(2, State.AVAILABLE, 1),
                        new Range(2, State.FINISHED, 0),
                        new Range(2, State.AVAILABLE, 2),
                        new Range(5, State.AVAILABLE, 0),
                        new Range(1, State.FINISHED, 0));
    }

    @ParameterizedTest
    @ValueSource(longs = {-1, 3})
    void aSnapshotReplacesTheState(long startOffset) {
        update(10, 12, 19, ACKNOWLEDGED, 1);

        append(0, new ShareSnapshotValue().setStartOffset(startOffset));

        assertThat(state()).isEqualTo(SharePartitionImage.startingAt(startOffset, 1));
    }

    @Test
    void aTombstoneDeletesTheState() {
        update(10, 12, 19, ACKNOWLEDGED, 1);

        append(0, null);

        assertThat(log.entries(findings)).isEmpty();
    }

    @Test
    void listsASnapshotInAnUnknownFormat() {
        append(0, new ShareUpdateValue());
        update(10, 12, 19, ACKNOWLEDGED, 1);

        assertThat(log.entries(findings)).isEmpty();
        assertThat(findings.omissions()).singleElement().asString().contains("share group workers");
    }
}
