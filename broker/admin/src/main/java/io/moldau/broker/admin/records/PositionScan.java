package io.moldau.broker.admin.records;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.model.PositionModel.CheckedRecord;
import io.moldau.broker.admin.model.PositionModel.Decoding;
import io.moldau.broker.admin.model.RecordModel.TransactionOutcome;
import io.moldau.broker.records.codec.Decodability;
import io.moldau.broker.records.codec.RecordView;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Reads a partition from a group's position, as its consumer does, for the next record and the
/// first one that does not decode. A consumer commits after a batch, so the two often differ.
@NullMarked
final class PositionScan {
    private static final int RECORDS_MAX = 10_000;
    private static final int FETCH_BYTES = 256 << 10;
    private static final int SHOWN_BYTES = 1_024;

    /// The offsets before the position that show the topic's format, if few records follow it.
    private static final int SAMPLED_OFFSETS = 20;

    private final PositionFinder.Start start;
    private final RecordView.Decoders decoders;
    private final PartitionFetcher fetcher;

    @Nullable CheckedRecord next;
    @Nullable CheckedRecord undecodable;

    /// The number of records before [#undecodable], or all that were examined.
    int passed;

    /// How many of those could not be checked, and the reason for the first.
    int unchecked;

    @Nullable String uncheckedReason;

    /// Whether one of them, or [#undecodable], is aborted.
    boolean hasAborted;

    /// With an unknown isolation level, the first aborted record that does not decode. It is the
    /// result only if no other record fails, because the consumer may not receive it.
    @Nullable CheckedRecord aborted;

    private int passedBeforeAborted;

    /// Whether the record after [#undecodable] does not decode either.
    boolean failsRepeatedly;

    /// Why the scan has not seen some offsets, at which it has stopped.
    @Nullable String omission;

    /// Whether it has seen all records that the consumer can read.
    boolean isComplete;

    PositionScan(ApiCall call, PositionFinder.Start start, RecordView.Decoders decoders) {
        this.start = start;
        this.decoders = decoders;
        fetcher = new PartitionFetcher(call, start.partition(), this::onOmission);
    }

    private void onOmission(String notice) {
        omission = omission == null ? notice : omission;
    }

    /// Examines at least one record, whatever the deadline.
    void run(long deadlineNanos) {
        scan(deadlineNanos);
        if (undecodable == null && aborted != null) {
            undecodable = aborted;
            passed = passedBeforeAborted;
            next = passed == 0 ? aborted : next;
            aborted = null;
        }
    }

    private void scan(long deadlineNanos) {
        if (start.logStart() < start.offset() && decoders.needsSample()) {
            long from = Math.max(start.logStart(), start.offset() - SAMPLED_OFFSETS);
            sample(fetcher.fetch(from, start.offset(), FETCH_BYTES).records());
            omission = null;
        }
        for (long position = start.offset(); position < start.end(); ) {
            var chunk = fetcher.fetch(position, start.end(), FETCH_BYTES);
            if (chunk.nextOffset() == position) {
                onOmission("A quota throttles your reads.");
            }
            sample(chunk.records());
            for (var record : chunk.records()) {
                // After an omission, only consecutive offsets prove that no record is missing.
                if ((omission != null && record.offset() != position)
                        || !examine(record)
                        || (undecodable == null && isSpent(deadlineNanos))) {
                    return;
                }
                position = record.offset() + 1;
            }
            if (omission != null || undecodable != null) {
                return;
            }
            if (chunk.records().isEmpty()
                    && System.nanoTime() - deadlineNanos >= 0
                    && next != null) {
                return;
            }
            position = chunk.nextOffset();
        }
        isComplete = true;
    }

    private boolean isSpent(long deadlineNanos) {
        return passed >= RECORDS_MAX
                || ((next != null || aborted != null) && System.nanoTime() - deadlineNanos >= 0);
    }

    private void sample(List<StoredRecord> records) {
        RecordSelection.sample(decoders, records);
    }

    /// Returns false if the scan has its result.
    private boolean examine(StoredRecord record) {
        boolean isAborted = record.transaction() == TransactionOutcome.ABORTED;
        if (isAborted && Boolean.TRUE.equals(start.readCommitted())) {
            return true;
        }
        var view = record.view(start.partition().topic(), decoders);
        var result = view.check();
        boolean fails = result instanceof Decodability.Fails;
        if (isAborted && start.readCommitted() == null) {
            if (fails && aborted == null && undecodable == null) {
                aborted = checked(record, view);
                passedBeforeAborted = passed;
            }
            return true;
        }
        if (undecodable != null) {
            failsRepeatedly = fails;
            return false;
        }
        hasAborted |= isAborted;
        var checked = next == null || fails ? checked(record, view) : null;
        next = next == null ? checked : next;
        if (fails) {
            undecodable = checked;
            return true;
        }
        passed++;
        if (result instanceof Decodability.Unknown(var cause) && unchecked++ == 0) {
            uncheckedReason = cause.getMessage();
        }
        return true;
    }

    private static CheckedRecord checked(StoredRecord record, RecordView view) {
        var model = record.toModel(view, SHOWN_BYTES);
        return switch (view.check()) {
            case Decodability.Decodes(var format) ->
                    new CheckedRecord(
                            model, Decoding.DECODES, "It decodes as %s.".formatted(format.label()));
            case Decodability.NoFormat _ ->
                    new CheckedRecord(
                            model,
                            Decoding.NO_FORMAT,
                            record.record().hasValue()
                                    ? "The topic has no known format in which it could fail to decode."
                                    : "Its value is null, which the application may not expect.");
            case Decodability.Fails(var cause) ->
                    new CheckedRecord(
                            model, Decoding.FAILS, "It does not decode. " + cause.getMessage());
            case Decodability.Unknown(var cause) ->
                    new CheckedRecord(
                            model,
                            Decoding.UNKNOWN,
                            "It could not be checked, and may be valid. " + cause.getMessage());
        };
    }
}
