package io.moldau.broker.net;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.definition.LimitSettings;

/// Limits on what one request may allocate when it is decoded; see [RequestScanner].
///
/// @param entries `max.request.entries`: array elements and tagged fields, at any depth
/// @param keyedEntries `max.request.keyed.entries`: elements of long arrays that Kafka's message
///   classes hold in hash tables, which take quadratic time to grow
/// @param fieldBytes `max.request.field.bytes`: strings, byte arrays and unknown tagged fields,
///   which are copied to the heap
public record RequestLimits(int entries, int keyedEntries, int fieldBytes) {
    public static final RequestLimits DEFAULTS = new RequestLimits(120_000, 12_000, 32 << 20);

    public static RequestLimits read(BrokerConfig config) {
        return new RequestLimits(
                config.getInt(LimitSettings.MAX_REQUEST_ENTRIES),
                config.getInt(LimitSettings.MAX_REQUEST_KEYED_ENTRIES),
                config.getInt(LimitSettings.MAX_REQUEST_FIELD_BYTES));
    }
}
