package io.moldau.peer;

import io.grpc.HandlerRegistry;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The gRPC services of a [PeerServer]. Each is created at its first call, so that a node without
/// peers does not load its messages. Thread-safe.
@NullMarked
final class PeerServices extends HandlerRegistry {
    private final Map<String, Supplier<ServerServiceDefinition>> factories =
            new ConcurrentHashMap<>();
    private final Map<String, ServerServiceDefinition> created = new ConcurrentHashMap<>();

    /// Replaces a service of the same name.
    void add(String name, Supplier<ServerServiceDefinition> factory) {
        factories.put(name, factory);
        created.remove(name);
    }

    @Override
    public @Nullable ServerMethodDefinition<?, ?> lookupMethod(
            String methodName, @Nullable String authority) {
        var name = MethodDescriptor.extractFullServiceName(methodName);
        return name == null || !factories.containsKey(name)
                ? null
                : service(name).getMethod(methodName);
    }

    @Override
    public List<ServerServiceDefinition> getServices() {
        return factories.keySet().stream().map(this::service).toList();
    }

    private ServerServiceDefinition service(String name) {
        return created.computeIfAbsent(
                name, _ -> Objects.requireNonNull(factories.get(name)).get());
    }
}
