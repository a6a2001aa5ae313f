package io.moldau.cli.endpoint;

import io.moldau.broker.admin.model.AccessModel.CredentialCheck;
import io.moldau.broker.admin.model.AccessModel.CredentialChecks;
import io.moldau.broker.admin.model.AccessModel.CredentialMatch;
import io.moldau.broker.admin.model.AccessModel.UserSummary;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.cli.common.CliException;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.NullMarked;

/// What only the admin API knows about users, for a command without `--admin`.
///
/// The methods throw [CliException] if no node responds, or if it rejects the request.
@NullMarked
public final class ListenerAccess {
    private final AdminApiClient api;
    private final Diagnostics diagnostics;
    private final EndpointHttp http;

    /// @param settings those of the admin client
    public ListenerAccess(Admin admin, Properties settings) {
        this.http = new EndpointHttp(settings);
        var locator = new EndpointLocator(admin, List.of(), http.clientUsesTls());
        var listeners = new ListenerPages(admin, settings);
        this.api = new AdminApiClient(admin, locator, http, listeners);
        this.diagnostics = new Diagnostics(admin, locator, http, listeners);
    }

    public Diagnostics diagnostics() {
        return diagnostics;
    }

    /// Returns the user that the command logs in as with a password.
    public Optional<String> self() {
        return http.userName();
    }

    /// Returns the SCRAM users that bypass the ACLs.
    public Set<String> admins() throws Exception {
        try {
            return api.list(ApiRoutes.USERS, page -> page).items().stream()
                    .filter(UserSummary::admin)
                    .map(UserSummary::name)
                    .collect(Collectors.toSet());
        } catch (AdminApiClient.RejectedException rejected) {
            throw CliException.failure(rejected.getMessage());
        }
    }

    /// Returns a result for each of the credentials that exists.
    public List<CredentialMatch> checkCredentials(List<CredentialCheck> credentials)
            throws Exception {
        try {
            return api.postToListener(
                            ApiRoutes.CHECK_CREDENTIALS, new CredentialChecks(credentials))
                    .credentials();
        } catch (AdminApiClient.RejectedException rejected) {
            throw CliException.failure(rejected.getMessage());
        }
    }
}
