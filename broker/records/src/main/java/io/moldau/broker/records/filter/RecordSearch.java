package io.moldau.broker.records.filter;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.admin.model.RecordModel.SearchScope;
import io.moldau.broker.records.codec.Decoded;
import io.moldau.broker.records.codec.RecordView;
import io.moldau.broker.records.filter.TextMatcher.Mode;
import io.moldau.broker.records.registry.SchemaLookupException;
import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.records.value.RecordPart;
import java.nio.ByteBuffer;
import java.util.List;

/// Matches records that contain a text, in their bytes or as they are shown: decoded, and with any
/// white space between the tokens of JSON.
final class RecordSearch {
    private static final int TEXT_BYTES_MAX = 1_024;

    private final SearchScope scope;
    private final TextMatcher exact;

    /// The text may start within a string or outside. Empty if it spans no tokens.
    private final List<TextMatcher> inJson;

    RecordSearch(String search, SearchScope scope) {
        this.scope = scope;
        var text = search.getBytes(UTF_8);
        if (text.length > TEXT_BYTES_MAX) {
            throw new CodecException(
                    "'search' must not exceed %s bytes.".formatted(TEXT_BYTES_MAX));
        }
        exact = new TextMatcher(text, Mode.EXACT);
        inJson =
                search.chars().anyMatch(c -> "{}[]:,\"".indexOf(c) >= 0)
                        ? List.of(
                                new TextMatcher(text, Mode.JSON),
                                new TextMatcher(text, Mode.JSON_IN_STRING))
                        : List.of();
    }

    Verdict test(RecordView record) {
        if (covers(SearchScope.HEADERS)) {
            for (var header : record.headers()) {
                if (isIn(header.key())
                        || (header.value() != null && isIn(ByteBuffer.wrap(header.value())))) {
                    return Verdict.MATCH;
                }
            }
        }
        var inKey = covers(SearchScope.KEY) ? test(record, RecordPart.KEY) : Verdict.NO_MATCH;
        if (inKey instanceof Verdict.Match || !covers(SearchScope.VALUE)) {
            return inKey;
        }
        var inValue = test(record, RecordPart.VALUE);
        return inValue instanceof Verdict.NoMatch ? inKey : inValue;
    }

    private Verdict test(RecordView record, RecordPart part) {
        var bytes = record.bytes(part);
        if (bytes == null || isIn(bytes)) {
            return Verdict.of(bytes != null);
        }
        return switch (record.decoded(part)) {
            case Decoded.Value value -> Verdict.of(isIn(value.text()));
            case Decoded.Failed(var cause, var isGuess)
                    when !isGuess || cause instanceof SchemaLookupException ->
                    new Verdict.Undecided(cause);
            default -> Verdict.NO_MATCH;
        };
    }

    private boolean covers(SearchScope part) {
        return scope == SearchScope.ALL || scope == part;
    }

    private boolean isIn(String text) {
        return isIn(ByteBuffer.wrap(text.getBytes(UTF_8)));
    }

    private boolean isIn(ByteBuffer bytes) {
        return exact.isIn(bytes)
                || (!inJson.isEmpty()
                        && startsLikeJson(bytes)
                        && inJson.stream().anyMatch(matcher -> matcher.isIn(bytes)));
    }

    private static boolean startsLikeJson(ByteBuffer bytes) {
        for (int i = bytes.position(); i < bytes.limit(); i++) {
            if (!Character.isWhitespace(bytes.get(i))) {
                return bytes.get(i) == '{' || bytes.get(i) == '[';
            }
        }
        return false;
    }
}
