package io.moldau.broker.net;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.utils.internals.ByteUtils;

/// Checks one encoded request against the [RequestLimits] before it is decoded.
///
/// The scan creates no object per entry and stops at the first count that exceeds a limit, so its
/// cost is bounded by the limits and not by the size of the frame.
final class RequestScanner {
    /// Keyed arrays up to this length are cheap to decode whatever their keys are.
    private static final int SHORT_ARRAY_MAX = 32;

    /// APIs whose responses hold the elements of plain request arrays in hash tables.
    private static final Set<ApiKeys> KEYED_RESPONSES =
            EnumSet.of(
                    ApiKeys.DELETE_TOPICS,
                    ApiKeys.DELETE_GROUPS,
                    ApiKeys.DELETE_RECORDS,
                    ApiKeys.OFFSET_DELETE,
                    ApiKeys.ADD_PARTITIONS_TO_TXN);

    /// What a partition of a Fetch needs in the request, on its shard and in the response.
    private static final int HEAP_BYTES_PER_ENTRY = 400;

    private static final Map<ApiKeys, WireLayout[]> LAYOUTS = new ConcurrentHashMap<>();

    private final ByteBuffer frame;
    private final RequestLimits limits;
    private final boolean keyedResponse;

    /// Deleting groups is the remedy for several limits, and clients send all of them at once.
    private final boolean hasKeyedLimit;

    private long entries;
    private long keyedEntries;
    private long fieldBytes;

    /// Signals that a request exceeds a limit. The message names the setting.
    static final class LimitExceededException extends RuntimeException {
        LimitExceededException(String setting, int limit) {
            super("exceeds %s=%s".formatted(setting, limit), null, false, false);
        }
    }

    private RequestScanner(ByteBuffer frame, RequestLimits limits, ApiKeys key) {
        this.keyedResponse = KEYED_RESPONSES.contains(key);
        this.hasKeyedLimit = key != ApiKeys.DELETE_GROUPS;
        this.frame = frame;
        this.limits = limits;
    }

    /// Scans the header and body. The position of `frame` does not change.
    ///
    /// @return an estimate of the heap that the request and its response need
    /// @throws LimitExceededException if the request exceeds a limit
    /// @throws RuntimeException if the request is malformed
    static long check(ByteBuffer frame, ApiKeys key, short version, RequestLimits limits) {
        int position = frame.position();
        try {
            var scanner = new RequestScanner(frame, limits, key);
            scanner.scan(layoutOf(key, version));
            return scanner.entries * HEAP_BYTES_PER_ENTRY + scanner.fieldBytes;
        } finally {
            frame.position(position);
        }
    }

    /// Layouts are immutable, so threads that create the same one need no lock.
    private static WireLayout layoutOf(ApiKeys key, short version) {
        var byVersion =
                LAYOUTS.computeIfAbsent(
                        key, each -> new WireLayout[each.messageType.requestSchemas().length]);
        var layout = byVersion[version];
        if (layout == null) {
            layout = WireLayout.ofRequest(key, version);
            byVersion[version] = layout;
        }
        return layout;
    }

    private void scan(WireLayout layout) {
        switch (layout) {
            case WireLayout.Fixed(var bytes) -> skip(bytes);
            case WireLayout.Bytes(var length, var copied) -> {
                int bytes = readLength(length);
                skip(bytes);
                countBytes(copied ? bytes : 0);
            }
            case WireLayout.Array array -> scanArray(array);
            case WireLayout.Structure(var fields, var nullable) -> {
                if (!nullable || frame.get() >= 0) {
                    for (int i = 0; i < fields.size(); i++) {
                        scan(fields.get(i));
                    }
                }
            }
            case WireLayout.Tags(var known) -> scanTags(known);
        }
    }

    private void scanArray(WireLayout.Array array) {
        int count = readLength(array.length());
        countEntries(count);
        if (count > SHORT_ARRAY_MAX && (array.keyed() || keyedResponse)) {
            scanKeyed(array.element(), count);
            return;
        }
        for (int i = 0; i < count; i++) {
            scan(array.element());
        }
    }

    /// Kafka's hash tables probe linearly and remove every element when they grow, which takes
    /// cubic time in the number of equal keys.
    private void scanKeyed(WireLayout element, int count) {
        keyedEntries += count;
        if (hasKeyedLimit && keyedEntries > limits.keyedEntries()) {
            throw new LimitExceededException("max.request.keyed.entries", limits.keyedEntries());
        }
        var fields =
                element instanceof WireLayout.Structure structure
                        ? structure.fields()
                        : List.of(element);
        var hashes = new long[count];
        for (int i = 0; i < count; i++) {
            int start = frame.position();
            for (int f = 0; f < fields.size(); f++) {
                int fieldStart = frame.position();
                scan(fields.get(f));
                // The key is the first field; after a resource type or a null name, also the
                // second.
                if (fieldStart - start <= 1) {
                    hashes[i] = hash(hashes[i], fields.get(f), fieldStart);
                }
            }
        }
        Arrays.sort(hashes);
        int repeated = 0;
        for (int i = 1; i < count; i++) {
            repeated += hashes[i] == hashes[i - 1] ? 1 : 0;
        }
        int allowed = SHORT_ARRAY_MAX + count / 100;
        if (repeated > allowed) {
            throw new LimitExceededException("the number of repeated keys in a list", allowed);
        }
    }

    /// Continues a hash over the field that was just scanned. Strings collide when their
    /// [String#hashCode()] does.
    private long hash(long before, WireLayout field, int start) {
        long hash = before;
        for (int at = start; at < frame.position(); at++) {
            hash =
                    field instanceof WireLayout.Bytes
                            ? (int) (31 * hash + frame.get(at))
                            : 257 * hash + Byte.toUnsignedInt(frame.get(at));
        }
        return hash;
    }

    /// A known field is read by its type and not by its declared size, as the generated classes do.
    private void scanTags(Map<Integer, WireLayout> known) {
        int count = Math.max(0, ByteUtils.readUnsignedVarint(frame));
        countEntries(count);
        for (int i = 0; i < count; i++) {
            var field = known.get(ByteUtils.readUnsignedVarint(frame));
            int bytes = Math.max(0, ByteUtils.readUnsignedVarint(frame));
            if (field == null) {
                skip(bytes);
                countBytes(bytes);
            } else {
                scan(field);
            }
        }
    }

    /// Returns 0 for null.
    private int readLength(WireLayout.Length encoding) {
        int length =
                switch (encoding) {
                    case INT16 -> frame.getShort();
                    case INT32 -> frame.getInt();
                    case COMPACT -> ByteUtils.readUnsignedVarint(frame) - 1;
                };
        return Math.max(0, length);
    }

    private void skip(int bytes) {
        if (bytes > frame.remaining()) {
            throw new BufferUnderflowException();
        }
        frame.position(frame.position() + bytes);
    }

    private void countEntries(int count) {
        entries += count;
        if (entries > limits.entries()) {
            throw new LimitExceededException("max.request.entries", limits.entries());
        }
    }

    private void countBytes(int bytes) {
        fieldBytes += bytes;
        if (fieldBytes > limits.fieldBytes()) {
            throw new LimitExceededException("max.request.field.bytes", limits.fieldBytes());
        }
    }
}
