package io.moldau.broker.api;

import java.util.Collection;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/// Maps API keys to handlers. ApiVersions advertises the registered keys.
public final class RequestRouter {
    private final Map<ApiKeys, RequestHandler<?, ?>> handlers = new EnumMap<>(ApiKeys.class);
    private final @Nullable RequestHandler<?, ?>[] byId;

    public RequestRouter(Collection<? extends RequestHandler<?, ?>> handlers) {
        handlers.forEach(this::register);
        byId =
                new RequestHandler<?, ?>
                        [handlers.stream().mapToInt(each -> each.key().id + 1).max().orElse(0)];
        handlers.forEach(handler -> byId[handler.key().id] = handler);
    }

    private void register(RequestHandler<?, ?> handler) {
        if (handlers.put(handler.key(), handler) != null) {
            throw new IllegalArgumentException("duplicate handler for " + handler.key());
        }
    }

    /// Returns the handler for API key `id`; empty if the API is not supported.
    public Optional<RequestHandler<?, ?>> handler(short id) {
        return id >= 0 && id < byId.length ? Optional.ofNullable(byId[id]) : Optional.empty();
    }

    public Collection<RequestHandler<?, ?>> handlers() {
        return handlers.values();
    }
}
