package io.moldau.cli.node;

import java.lang.invoke.MethodHandles;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.Type;

/// A start is mostly class initialization on one thread. This moves the protocol's classes, which a
/// node needs last, to another thread.
public final class ClassPreloader {
    private ClassPreloader() {}

    /// @param others further classes, whose initialization must not depend on that of the caller
    public static void start(List<Class<?>> others) {
        // Type and its subclasses initialize each other, which can deadlock on two threads.
        initialize(Type.class);
        Thread.ofPlatform()
                .daemon()
                .name("class-preloader")
                .start(() -> {
                    initialize(ApiKeys.class);
                    initialize(Errors.class);
                    others.forEach(ClassPreloader::initialize);
                });
    }

    private static void initialize(Class<?> type) {
        try {
            MethodHandles.publicLookup().ensureInitialized(type);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }
}
