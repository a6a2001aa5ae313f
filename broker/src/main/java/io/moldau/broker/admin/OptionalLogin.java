package io.moldau.broker.admin;

import com.sun.net.httpserver.HttpExchange;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.admin.route.NameFilter;
import java.util.Collection;
import java.util.Set;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// The names that the client of a public route may see: none, unless it has valid credentials.
///
/// They are verified only if the response has a name, and at most once, so a healthy node's probes
/// wait for no login. Not thread-safe.
final class OptionalLogin implements NameFilter {
    private final RouteSecurity security;
    private final HttpExchange exchange;
    private @Nullable NameFilter user;

    OptionalLogin(RouteSecurity security, HttpExchange exchange) {
        this.security = security;
        this.exchange = exchange;
    }

    @Override
    public Set<String> permitted(
            AclOperation operation, ResourceType type, Collection<String> names) {
        if (names.isEmpty()) {
            return Set.of();
        }
        try {
            if (user == null) {
                user = security.callOf(security.authenticate(exchange));
            }
            return user.permitted(operation, type, names);
        } catch (ApiException _) {
            user = HIDE_ALL; // The status of a probe must not depend on the credentials.
            return Set.of();
        }
    }
}
