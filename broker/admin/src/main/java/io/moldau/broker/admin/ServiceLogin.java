package io.moldau.broker.admin;

import io.moldau.broker.admin.auth.Authenticator;
import io.moldau.broker.admin.auth.HttpPeer;
import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.Caller;
import io.moldau.broker.admin.model.ApiError;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.http.HttpExchange;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/// Admits the requests of a port for applications, such as that of the schema registry, with the
/// login of the admin API. The methods throw [ApiException].
///
/// @param calls throws while the node must not serve clients
@NullMarked
public record ServiceLogin(
        AllowedHosts hosts, Authenticator authenticator, Function<Caller, ApiCall> calls) {
    /// A change needs no token against requests of other sites, which the check of the origin
    /// rejects: such a port has no session cookie.
    public Caller authenticate(HttpExchange exchange) {
        RequestHead.check(exchange);
        // A web page that rebinds its name has neither a login nor the node's certificate.
        boolean isOpen = exchange.tls() == null && !authenticator.isLoginRequired();
        if (isOpen && !hosts.acceptsServiceRequest(exchange)) {
            throw new ApiException(403, ApiError.HOST_REJECTED, AllowedHosts.REJECTION.strip());
        }
        var peer = HttpPeer.of(exchange);
        authenticator.checkConnection(peer);
        return authenticator.authenticate(peer, false);
    }

    public ApiCall callOf(Caller caller) {
        return calls.apply(caller);
    }
}
