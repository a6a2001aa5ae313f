package io.moldau.broker.admin.records;

import io.moldau.broker.admin.model.PositionModel.Decoding;
import io.moldau.broker.admin.model.PositionModel.GroupPosition;
import io.moldau.broker.admin.model.RecordModel.TransactionOutcome;
import io.moldau.broker.admin.operation.SkipCommands;
import java.util.Locale;
import java.util.Objects;
import java.util.StringJoiner;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Describes the result of a [PositionScan], with the operator's next step.
@NullMarked
record PositionMessages(String group, String topicId, PositionFinder.Start start) {
    GroupPosition unread(String reason) {
        return new GroupPosition(
                start.partition().topic(),
                topicId,
                start.partition().partition(),
                start.committed(),
                null,
                null,
                committed() + " " + reason,
                "",
                null,
                null);
    }

    GroupPosition of(PositionScan scan) {
        var next = scan.next;
        if (next == null) {
            return unread(
                    Objects.requireNonNullElse(
                            scan.omission, "No record that it can read follows."));
        }
        var target = Objects.requireNonNullElse(scan.undecodable, next);
        long first = next.record().offset();
        long last = target.record().offset();
        long from = hasStartedLater() ? start.logStart() : first;
        var transaction = target.record().transaction();
        boolean withUncommitted =
                (transaction != null && transaction != TransactionOutcome.COMMITTED)
                        || (first != last && scan.hasAborted);
        return new GroupPosition(
                start.partition().topic(),
                topicId,
                start.partition().partition(),
                start.committed(),
                next,
                first == last ? null : target,
                message(scan, first, last),
                advice(scan, target.decoding(), transaction, first == last),
                SkipCommands.save(start.partition(), from, last, withUncommitted),
                SkipCommands.skip(group, start.partition(), from, last));
    }

    /// Without an offset, `groups skip` cannot know that the earlier records are not wanted.
    private boolean hasStartedLater() {
        return start.committed() == null && start.offset() > start.logStart();
    }

    private String committed() {
        return start.committed() == null
                ? "The group has committed no offset."
                : "The group has committed offset %s.".formatted(start.committed());
    }

    private String message(PositionScan scan, long first, long last) {
        var text = new StringJoiner(" ").add(committed());
        if (start.committed() == null || start.committed() != first) {
            text.add("Its next record has offset %s.".formatted(first));
        }
        if (first != last) {
            text.add("Offset %s, after %s, does not decode.".formatted(last, records(scan.passed)));
        } else if (scan.undecodable == null && scan.unchecked > 0) {
            text.add(
                    "Of the next %s, %s could not be checked. %s"
                            .formatted(records(scan.passed), scan.unchecked, scan.uncheckedReason));
        } else if (scan.undecodable == null && scan.passed > 1) {
            text.add(
                    "None of %s %s fails to decode."
                            .formatted(scan.isComplete ? "its" : "the next", records(scan.passed)));
        }
        if (scan.aborted != null) {
            text.add(
                    "Offset %s does not decode either, but is aborted, so it only blocks a consumer with isolation.level=read_uncommitted."
                            .formatted(scan.aborted.record().offset()));
        }
        if (scan.failsRepeatedly) {
            text.add("The record after it does not decode either: the format may have changed.");
        }
        if (scan.undecodable == null && scan.omission != null) {
            text.add(scan.omission);
        }
        return text.toString();
    }

    private String advice(
            PositionScan scan,
            Decoding decoding,
            @Nullable TransactionOutcome transaction,
            boolean isNext) {
        var text = new StringJoiner(" ");
        if (decoding != Decoding.FAILS || start.committed() == null) {
            text.add(
                    "The member may be at a later record, or be blocked for another reason; see its log.");
        }
        if (transaction == TransactionOutcome.ABORTED) {
            text.add(
                    "The record is aborted: a consumer with isolation.level=read_committed does not receive it.");
        }
        if (hasStartedLater()) {
            text.add(
                    "The member seems to have started at offset %s, so the commands also save and skip the offsets %s to %s. Check that the application does not need those."
                            .formatted(start.offset(), start.logStart(), start.offset() - 1));
        }
        return text.add(
                        isNext
                                ? "To skip this record, stop the group's members and run:"
                                : "A group has one offset per partition, so it can skip that record only together with the %s before it. If the application has processed those, or will get them from the file, stop the group's members and run:"
                                        .formatted(records(scan.passed)))
                .toString();
    }

    private static String records(int count) {
        return String.format(Locale.ROOT, "%,d %s", count, count == 1 ? "record" : "records");
    }
}
