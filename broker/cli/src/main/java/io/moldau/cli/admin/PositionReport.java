package io.moldau.cli.admin;

import io.moldau.broker.admin.json.JsonType;
import io.moldau.broker.admin.model.PositionModel.CheckedRecord;
import io.moldau.broker.admin.model.PositionModel.Decoding;
import io.moldau.broker.admin.model.PositionModel.GroupPosition;
import io.moldau.broker.admin.model.PositionModel.GroupPositions;
import io.moldau.broker.admin.model.RecordModel.RecordData;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.text.Words;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Prints the records at which a group does not advance. Each text of a record is on one line, in
/// which the output replaces control characters.
@NullMarked
record PositionReport(CliSession session) {
    private static final int SHOWN_CHARACTERS = 300;
    private static final int SHOWN_BYTES = 48;
    private static final int SHOWN_HEADERS = 10;

    void print(GroupPositions found) {
        found.positions().forEach(this::print);
        if (!found.positions().isEmpty() && found.otherPartitions() > 0) {
            session.out()
                    .println(
                            "The group does not advance on %s either; --topic TOPIC:P shows one."
                                    .formatted(
                                            Words.count(
                                                    found.otherPartitions(), "other partition")));
            session.out().println();
        }
    }

    private void print(GroupPosition position) {
        var out = session.out();
        out.println(
                session.bold(
                        "Position in %s-%s".formatted(position.topic(), position.partition())));
        out.println("  " + position.message());
        print(position.next());
        print(position.undecodable());
        if (position.skipCommand() != null) {
            out.println("  " + position.advice());
            out.println("    " + position.saveCommand());
            out.println("    " + position.skipCommand());
        }
        out.println();
    }

    private void print(@Nullable CheckedRecord checked) {
        if (checked == null) {
            return;
        }
        var out = session.out();
        var record = checked.record();
        var title = "Offset " + record.offset();
        out.println(
                "  %s, %s%s. %s"
                        .formatted(
                                checked.decoding() == Decoding.FAILS
                                        ? session.red(title)
                                        : session.bold(title),
                                record.timestampMs() < 0
                                        ? "without a timestamp"
                                        : Instant.ofEpochMilli(record.timestampMs()),
                                record.transaction() == null
                                        ? ""
                                        : ", " + JsonType.nameOf(record.transaction()),
                                checked.message()));
        out.println("    key     " + text(record.key()));
        out.println("    value   " + text(record.value()));
        for (var header : record.headers().stream().limit(SHOWN_HEADERS).toList()) {
            out.println("    header  %s=%s".formatted(shorten(header.key()), text(header.value())));
        }
        if (record.headers().size() > SHOWN_HEADERS) {
            out.println(
                    "    and "
                            + Words.count(record.headers().size() - SHOWN_HEADERS, "more header"));
        }
    }

    private static String text(@Nullable RecordData data) {
        if (data == null || data.sizeBytes() == 0) {
            return data == null ? "(null)" : "(empty)";
        }
        var size = " (%s)".formatted(Words.count(data.sizeBytes(), "byte"));
        var text = data.decoded() == null ? data.text() : data.decoded().text();
        if (text != null) {
            return text.length() > SHOWN_CHARACTERS ? shorten(text) + size : text;
        }
        var bytes = Base64.getDecoder().decode(data.base64());
        return HexFormat.ofDelimiter(" ").formatHex(bytes, 0, Math.min(bytes.length, SHOWN_BYTES))
                + (data.sizeBytes() > SHOWN_BYTES ? " …" : "")
                + size;
    }

    private static String shorten(String text) {
        return text.codePointCount(0, text.length()) <= SHOWN_CHARACTERS
                ? text
                : text.substring(0, text.offsetByCodePoints(0, SHOWN_CHARACTERS)) + "…";
    }
}
