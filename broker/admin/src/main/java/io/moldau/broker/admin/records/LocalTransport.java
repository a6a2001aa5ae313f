package io.moldau.broker.admin.records;

import io.moldau.broker.admin.cluster.LocalRegistry;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.records.registry.RegistryTransport;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Reads this node's own registry, with all permissions.
@NullMarked
record LocalTransport(LocalRegistry registry) implements RegistryTransport {
    @Override
    public Response send(String method, String path, @Nullable String body, long deadlineNanos) {
        try {
            return Response.of(
                    registry.forward(null, method, "/" + path, Objects.requireNonNullElse(body, ""))
                            .text());
        } catch (ApiException rejection) {
            return Response.ofError(rejection.status(), rejection.error());
        }
    }

    @Override
    public String name() {
        return "The cluster's schema registry";
    }
}
