package io.moldau.broker.admin.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.admin.model.RecordModel.SearchScope;
import io.moldau.broker.admin.route.ApiException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.Record;
import org.jspecify.annotations.Nullable;

/// Matches records that contain a text. It compares the bytes, so it also finds text inside binary
/// formats, and takes linear time for any input (Knuth-Morris-Pratt).
final class RecordSearch implements Predicate<Record> {
    private static final int TEXT_BYTES_MAX = 1_024;

    private final byte[] text;
    private final SearchScope scope;

    /// For each prefix of the text, the length of the longest shorter prefix that it ends with.
    private final int[] fallback;

    /// @param search null or empty to match all records
    RecordSearch(@Nullable String search, @Nullable SearchScope scope) {
        this.scope = Objects.requireNonNullElse(scope, SearchScope.ALL);
        text = Objects.requireNonNullElse(search, "").getBytes(UTF_8);
        if (text.length > TEXT_BYTES_MAX) {
            throw ApiException.invalid(
                    "'search' must not exceed %s bytes.".formatted(TEXT_BYTES_MAX));
        }
        fallback = new int[text.length];
        for (int i = 0; i < text.length; i++) {
            text[i] = lowerCase(text[i]);
            fallback[i] = i == 0 ? 0 : advance(fallback[i - 1], text[i]);
        }
    }

    boolean matchesAll() {
        return text.length == 0;
    }

    @Override
    public boolean test(Record record) {
        return matchesAll()
                || (covers(SearchScope.KEY) && isIn(record.key()))
                || (covers(SearchScope.VALUE) && isIn(record.value()))
                || (covers(SearchScope.HEADERS)
                        && Stream.of(record.headers()).anyMatch(this::isInHeader));
    }

    private boolean covers(SearchScope part) {
        return scope == SearchScope.ALL || scope == part;
    }

    private boolean isInHeader(Header header) {
        return isIn(ByteBuffer.wrap(header.key().getBytes(UTF_8)))
                || (header.value() != null && isIn(ByteBuffer.wrap(header.value())));
    }

    private boolean isIn(@Nullable ByteBuffer bytes) {
        if (bytes == null) {
            return false;
        }
        int matched = 0;
        for (int i = bytes.position(); i < bytes.limit() && matched < text.length; i++) {
            matched = advance(matched, lowerCase(bytes.get(i)));
        }
        return matched == text.length;
    }

    /// Returns the length of the matched prefix after one more byte.
    private int advance(int matched, byte next) {
        int length = matched;
        while (length > 0 && text[length] != next) {
            length = fallback[length - 1];
        }
        return text[length] == next ? length + 1 : 0;
    }

    private static byte lowerCase(byte character) {
        return character >= 'A' && character <= 'Z' ? (byte) (character + 'a' - 'A') : character;
    }
}
