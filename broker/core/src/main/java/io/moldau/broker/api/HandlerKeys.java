package io.moldau.broker.api;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.ApiKeys;

/// Finds the API key of a [RequestHandler] from the request class that it declares, once per
/// handler class.
final class HandlerKeys extends ClassValue<ApiKeys> {
    private static final Map<Type, ApiKeys> BY_REQUEST_CLASS =
            Arrays.stream(ApiKeys.values())
                    .filter(ApiKeys::hasValidVersion)
                    .collect(
                            Collectors.toMap(
                                    key -> key.messageType.newRequest().getClass(), key -> key));
    private static final HandlerKeys BY_HANDLER_CLASS = new HandlerKeys();

    private HandlerKeys() {}

    static ApiKeys of(RequestHandler<?, ?> handler) {
        return BY_HANDLER_CLASS.get(handler.getClass());
    }

    @Override
    protected ApiKeys computeValue(Class<?> handler) {
        for (var type : handler.getGenericInterfaces()) {
            if (type instanceof ParameterizedType declared
                    && declared.getRawType().equals(RequestHandler.class)) {
                var key = BY_REQUEST_CLASS.get(declared.getActualTypeArguments()[0]);
                if (key != null) {
                    return key;
                }
            }
        }
        throw new IllegalStateException(
                handler.getName() + " declares no request class, so it must override key()");
    }
}
