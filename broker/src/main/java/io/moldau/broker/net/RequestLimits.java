package io.moldau.broker.net;

import java.util.function.ToIntFunction;

/// Limits on what one request may allocate when it is decoded; see [RequestScanner].
///
/// @param entries `max.request.entries`: array elements and tagged fields, at any depth
/// @param keyedEntries `max.request.keyed.entries`: elements of long arrays that Kafka's message
///   classes decode into hash tables. The tables probe linearly, so equal keys take quadratic time.
/// @param fieldBytes `max.request.field.bytes`: strings, byte arrays and unknown tagged fields,
///   which are copied to the heap
public record RequestLimits(int entries, int keyedEntries, int fieldBytes) {
    public static final RequestLimits DEFAULTS = new RequestLimits(200_000, 12_000, 32 << 20);

    public static RequestLimits read(ToIntFunction<String> settings) {
        return new RequestLimits(
                settings.applyAsInt("max.request.entries"),
                settings.applyAsInt("max.request.keyed.entries"),
                settings.applyAsInt("max.request.field.bytes"));
    }

    /// Returns true if a frame is too short to exceed a limit: every entry takes at least one byte.
    boolean admitsAnyFrameOf(int bytes) {
        return bytes <= entries && bytes <= keyedEntries && bytes <= fieldBytes;
    }
}
