package io.moldau.broker.net;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import org.apache.kafka.common.protocol.ApiMessage;

/// Sets `throttleTimeMs` in a response. Almost all response classes have the field, but they share
/// no interface for it.
final class ThrottleTime {
    private static final ClassValue<MethodHandle> SETTERS =
            new ClassValue<>() {
                @Override
                protected MethodHandle computeValue(Class<?> type) {
                    return setter(type);
                }
            };

    private ThrottleTime() {}

    private static MethodHandle setter(Class<?> type) {
        var generic = MethodType.methodType(void.class, ApiMessage.class, int.class);
        try {
            return MethodHandles.publicLookup()
                    .findVirtual(type, "setThrottleTimeMs", MethodType.methodType(type, int.class))
                    .asType(generic);
        } catch (NoSuchMethodException | IllegalAccessException e) {
            return MethodHandles.empty(generic);
        }
    }

    static void set(ApiMessage response, long ms) {
        try {
            SETTERS.get(response.getClass())
                    .invokeExact(response, (int) Math.min(ms, Integer.MAX_VALUE));
        } catch (Throwable e) {
            throw new IllegalStateException("failed to set the throttle time of a response", e);
        }
    }
}
