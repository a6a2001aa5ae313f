package io.moldau.cli.endpoint;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.cli.common.CliException;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Base64;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import javax.security.auth.Subject;
import javax.security.auth.login.LoginException;
import javax.security.sasl.Sasl;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.auth.Login;
import org.apache.kafka.common.security.authenticator.LoginManager;
import org.apache.kafka.common.security.kerberos.KerberosLogin;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerRefreshingLogin;

/// Presents the SASL credentials of a Kafka client in an `Authorization` header.
///
/// @param settings the client's parsed settings
record HttpCredentials(Map<String, Object> settings) {
    /// Returns the header for one request; empty if the mechanism has no HTTP form.
    ///
    /// @throws CliException if no token or ticket can be obtained
    Optional<String> authorization(String host) {
        try {
            return switch (mechanism()) {
                case "PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512" -> basic();
                case "OAUTHBEARER" -> bearer();
                case "GSSAPI" -> Optional.of(negotiate(host));
                default -> Optional.empty();
            };
        } catch (LoginException | CompletionException failure) {
            throw CliException.failure(
                    "Cannot obtain %s credentials for the admin endpoint on %s: %s. Check the client's SASL settings and the host of --admin."
                            .formatted(mechanism(), host, failure.getMessage()));
        }
    }

    private String mechanism() {
        return (String) settings.get("sasl.mechanism");
    }

    /// Returns the options of the client's JAAS entry.
    Map<String, ?> loginOptions() {
        return JaasContext.loadClientContext(settings)
                .configurationEntries()
                .getFirst()
                .getOptions();
    }

    /// The node recognizes the id of a delegation token.
    private Optional<String> basic() {
        var options = loginOptions();
        return options.get("username") instanceof String user
                        && options.get("password") instanceof String password
                ? Optional.of("Basic " + base64((user + ":" + password).getBytes(UTF_8)))
                : Optional.empty();
    }

    /// There are two tokens while one is being refreshed.
    private Optional<String> bearer() throws LoginException {
        var login = acquire(OAuthBearerRefreshingLogin.class);
        try {
            return login.subject().getPrivateCredentials(OAuthBearerToken.class).stream()
                    .max(Comparator.comparingLong(OAuthBearerToken::lifetimeMs))
                    .map(token -> "Bearer " + token.value());
        } finally {
            login.release();
        }
    }

    private String negotiate(String host) throws LoginException {
        var login = acquire(KerberosLogin.class);
        try {
            return "Negotiate "
                    + base64(
                            Subject.callAs(
                                    login.subject(), () -> ticket(login.serviceName(), host)));
        } finally {
            login.release();
        }
    }

    /// Returns the first message that the Kafka client would send to a listener on the host.
    private static byte[] ticket(String service, String host) throws IOException {
        var client =
                Sasl.createSaslClient(
                        new String[] {"GSSAPI"},
                        null,
                        service,
                        InetAddress.getByName(host).getHostName(),
                        Map.of(),
                        null);
        try {
            return client.evaluateChallenge(new byte[0]);
        } finally {
            client.dispose();
        }
    }

    /// Shares the login of an open Kafka client with the same settings, which keeps it refreshed.
    private LoginManager acquire(Class<? extends Login> type) throws LoginException {
        return LoginManager.acquireLoginManager(
                JaasContext.loadClientContext(settings), mechanism(), type, settings);
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }
}
