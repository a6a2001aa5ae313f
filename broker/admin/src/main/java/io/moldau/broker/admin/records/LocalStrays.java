package io.moldau.broker.admin.records;

import io.moldau.broker.admin.cluster.NodeQueries.StrayRecordsReport;
import io.moldau.broker.admin.cluster.NodeQueries.StraysReport;
import io.moldau.broker.admin.model.RecordModel.ExportFormat;
import io.moldau.broker.admin.model.RecordModel.TransactionOutcome;
import io.moldau.broker.admin.model.StrayModel.DiscardedRecords;
import io.moldau.broker.admin.model.StrayModel.SavedCopy;
import io.moldau.broker.admin.model.StrayModel.StrayRecordPage;
import io.moldau.broker.admin.model.StrayModel.StrayRecordsRequest;
import io.moldau.broker.admin.model.StrayModel.TopicStray;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.broker.records.codec.CodecOptions;
import io.moldau.broker.records.codec.Decoder;
import io.moldau.broker.records.codec.RecordView;
import io.moldau.broker.records.value.RecordPart;
import io.moldau.env.Clock;
import io.moldau.log.directory.LogDirectory;
import io.moldau.log.layout.SavedRecords;
import io.moldau.log.layout.StrayRecords;
import io.moldau.log.layout.TruncatedRecords;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.Record;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Reads the [TruncatedRecords] and [SavedRecords] of this node for the admin API. Thread-safe.
@NullMarked
public final class LocalStrays {
    private static final int PAGE_BYTES = 512 << 10;

    private final ReplicaManager replicas;
    private final Clock clock;
    private final StrayRecords.Bookmark bookmark = new StrayRecords.Bookmark();

    public LocalStrays(ReplicaManager replicas, Clock clock) {
        this.replicas = replicas;
        this.clock = clock;
    }

    public StraysReport list(String topic) {
        return new StraysReport(
                Stream.concat(
                                copiesOf(topic).stream().map(this::describe),
                                savedOf(topic).stream().map(this::describe))
                        .toList());
    }

    private TopicStray describe(TruncatedRecords copy) {
        return new TopicStray(
                replicas.nodeId(),
                nameOf(copy.path()),
                copy.partition(),
                copy.firstOffset(),
                copy.endOffset(),
                copy.createdMs(),
                copy.expiresAtMs(),
                null);
    }

    private TopicStray describe(SavedRecords saved) {
        return new TopicStray(
                replicas.nodeId(),
                nameOf(saved.path()),
                saved.partition().partition(),
                saved.firstOffset(),
                saved.endOffset(),
                saved.rewindId(),
                -1,
                new SavedCopy(
                        saved.topicId().toString(),
                        saved.rewindId(),
                        saved.leaderEpoch(),
                        saved.records()));
    }

    /// The name only selects among the topic's copies, and never becomes a path.
    public StrayRecordsReport read(StrayRecordsRequest request) {
        for (var copy : copiesOf(request.topic())) {
            if (nameOf(copy.path()).equals(request.name())) {
                long start = replicas.logManager().truncatedCopies().startOffsetOf(copy);
                return read(
                        copy.path(),
                        copy.partition(),
                        Math.max(copy.firstOffset(), start),
                        request);
            }
        }
        for (var saved : savedOf(request.topic())) {
            if (nameOf(saved.path()).equals(request.name())) {
                return read(
                        saved.path(), saved.partition().partition(), saved.firstOffset(), request);
            }
        }
        return new StrayRecordsReport(null);
    }

    public DiscardedRecords discardSaved(String topic) {
        int copies = 0;
        for (var logs : onlineDirectories()) {
            for (var saved : logs.truncatedCopies().saved(topic)) {
                logs.truncatedCopies().discard(saved);
                copies++;
            }
        }
        return new DiscardedRecords(copies);
    }

    private List<SavedRecords> savedOf(String topic) {
        return onlineDirectories().stream()
                .flatMap(logs -> logs.truncatedCopies().saved(topic).stream())
                .toList();
    }

    private List<LogDirectory> onlineDirectories() {
        return replicas.logManager().directories().stream()
                .filter(directory -> directory.isOnline())
                .flatMap(directory -> Stream.ofNullable(directory.logs()))
                .toList();
    }

    private List<TruncatedRecords> copiesOf(String name) {
        var topic = replicas.image().topic(name);
        return topic == null
                ? List.of()
                : replicas.logManager().truncatedCopies().of(topic.id(), clock.wallMs()).stream()
                        .filter(copy -> Files.exists(copy.path()))
                        .toList();
    }

    private static String nameOf(Path directory) {
        return directory.getFileName().toString();
    }

    private StrayRecordsReport read(
            Path directory, int partition, long first, StrayRecordsRequest request) {
        var page = new PageBuilder(request.topic(), partition);
        long from = Math.max(first, Objects.requireNonNullElse(request.offset(), 0L));
        try {
            var corrupt = StrayRecords.read(directory, from, bookmark, page);
            return new StrayRecordsReport(
                    new StrayRecordPage(page.lines, page.nextOffset, !corrupt.isEmpty()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static final class PageBuilder implements StrayRecords.Visitor {
        private final RecordView.Decoders decoders =
                new RecordView.Decoders(
                        new Decoder(CodecOptions.of(RecordPart.KEY, null), null),
                        new Decoder(CodecOptions.of(RecordPart.VALUE, null), null));
        private final RecordRenderer<String> renderer = RecordRenderer.lines(ExportFormat.JSON);
        private final List<String> lines = new ArrayList<>();
        private final String topic;
        private final int partition;
        private long bytes;
        private @Nullable Long nextOffset;

        PageBuilder(String topic, int partition) {
            this.topic = topic;
            this.partition = partition;
        }

        @Override
        public boolean visit(Record record, StrayRecords.Outcome outcome) {
            if (!lines.isEmpty() && bytes + record.sizeInBytes() > PAGE_BYTES) {
                nextOffset = record.offset();
                return false;
            }
            var transaction =
                    switch (outcome) {
                        case NO_TRANSACTION -> null;
                        case COMMITTED -> TransactionOutcome.COMMITTED;
                        case ABORTED -> TransactionOutcome.ABORTED;
                        case OPEN -> TransactionOutcome.PENDING;
                    };
            var stored = new StoredRecord(partition, record, -1, transaction);
            var line = renderer.render(stored, stored.view(topic, decoders));
            bytes += line.bytes();
            lines.add(line.value().stripTrailing());
            return true;
        }
    }
}
