package io.moldau.broker.net;

import java.util.function.ToIntFunction;

/// Limits on what one request may allocate when it is decoded; see [RequestScanner].
///
/// @param entries `max.request.entries`: array elements and tagged fields, at any depth
/// @param keyedEntries `max.request.keyed.entries`: elements of long arrays that Kafka's message
///   classes hold in hash tables, which take quadratic time to grow
/// @param fieldBytes `max.request.field.bytes`: strings, byte arrays and unknown tagged fields,
///   which are copied to the heap
public record RequestLimits(int entries, int keyedEntries, int fieldBytes) {
    public static final RequestLimits DEFAULTS = new RequestLimits(120_000, 12_000, 32 << 20);

    public static RequestLimits read(ToIntFunction<String> settings) {
        return new RequestLimits(
                settings.applyAsInt("max.request.entries"),
                settings.applyAsInt("max.request.keyed.entries"),
                settings.applyAsInt("max.request.field.bytes"));
    }
}
