package io.moldau.broker.admin.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.admin.cluster.Caller;
import io.moldau.broker.admin.model.ApiError;
import io.moldau.broker.admin.model.SessionModel;
import io.moldau.broker.admin.model.SessionModel.LoginMethod;
import io.moldau.broker.admin.model.SessionModel.LoginRequest;
import io.moldau.broker.admin.model.SessionModel.Session;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.api.LoginFailure;
import io.moldau.env.Clock;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/// Determines the user of each request. The methods block, throw [ApiException] to reject a
/// request, and are thread-safe.
///
/// A browser sends a session cookie or a client certificate with every request, including one that
/// another site causes. A change must then also carry a token that only the same origin can read.
/// The same applies to the `Authorization` header of a browser, which a proxy may have requested.
/// For that reason, a session also takes precedence over the header.
public final class Authenticator {

    /// Status 401 needs a challenge. Clients do not know this scheme, so a browser opens no dialog.
    private static final String SESSION_CHALLENGE = "Session realm=\"Moldau\"";

    private static final String MAC = "HmacSHA256";

    private final LoginPolicy policy;
    private final String cookieName;
    private final SessionStore sessions;
    private final CredentialVerifier verifier;
    private final SecretKeySpec tokenKey;
    private final String anonymousToken;

    /// @param csrfToken the token that changes need; null if they need none
    private record Identity(
            KafkaPrincipal principal,
            String listener,
            @Nullable String csrfToken,
            @Nullable Long expiresAtMs) {}

    /// A response and its `Set-Cookie` header.
    public record LoginResult(Session session, String cookie) {}

    /// @param nodeName distinguishes the cookies of nodes on one host, which ignore the port
    public Authenticator(LoginPolicy policy, String nodeName, Clock clock) {
        this.policy = policy;
        this.cookieName = "moldau-session-" + nodeName;
        this.sessions = new SessionStore(clock);
        this.verifier = new CredentialVerifier(policy, clock);
        var key = new byte[32];
        new SecureRandom().nextBytes(key);
        this.tokenKey = new SecretKeySpec(key, MAC);
        this.anonymousToken = csrfToken("anonymous");
    }

    public boolean isLoginRequired() {
        return policy.isLoginRequired();
    }

    /// Rejects a request that must not be served, whatever its credentials are.
    public void checkConnection(HttpPeer peer) {
        if (!peer.isSameOrigin()) {
            throw new ApiException(
                    403,
                    ApiError.ORIGIN_REJECTED,
                    "The request comes from a page of another origin. A proxy must pass the Host header unchanged.");
        }
        if (policy.allowsInsecureRemoteClients()) {
            return;
        }
        var service = policy.service();
        if (!policy.isLoginRequired()) {
            if (!peer.isLocal() || peer.isProxied()) {
                throw new ApiException(
                        403,
                        ApiError.LOCAL_ONLY,
                        "This cluster has no authentication, so the %1$s is only available from the node's machine. Use an SSH tunnel, or enable SASL and %2$s.tls. For development, as in a container, set %2$s.remote.insecure=true."
                                .formatted(service.name(), service.prefix()));
            }
        } else if (!peer.isLocal() && peer.tls() == null) {
            throw new ApiException(
                    403,
                    ApiError.TLS_REQUIRED,
                    "The %s needs TLS for clients on other machines. Set %s.tls=true on the node."
                            .formatted(service.name(), service.prefix()));
        }
    }

    /// Returns the user of a request.
    ///
    /// @param isChange whether the method is not GET
    public Caller authenticate(HttpPeer peer, boolean isChange) {
        var identity =
                identify(peer)
                        .orElseThrow(() ->
                                challenge(
                                        peer, ApiError.AUTHENTICATION_REQUIRED, loginAdvice(peer)));
        if (isChange
                && identity.csrfToken() != null
                && !MessageDigest.isEqual(
                        identity.csrfToken().getBytes(UTF_8),
                        peer.header(SessionModel.TOKEN_HEADER).getBytes(UTF_8))) {
            throw new ApiException(
                    403,
                    ApiError.TOKEN_REQUIRED,
                    "A change needs the header %s with the csrfToken of GET /api/v1/session."
                            .formatted(SessionModel.TOKEN_HEADER));
        }
        return new Caller(identity.principal(), identity.listener(), peer.address());
    }

    /// Returns the user of a request that may also be anonymous: empty if it has no credentials, or
    /// if no listener of this node verifies any, as on a controller.
    public Optional<Caller> authenticateIfOffered(HttpPeer peer) {
        boolean isOffered =
                (peer.hasCertificate() && certificateListener().isPresent())
                        || (!peer.header("Authorization").isEmpty()
                                && !verifier.schemes(peer).isEmpty());
        if (!isOffered) {
            return Optional.empty();
        }
        checkConnection(peer);
        return Optional.of(authenticate(peer, false));
    }

    /// Adds the challenges to the response, and returns its error. The console gets status 403,
    /// because 401 would make the browser discard the password of a proxy.
    private ApiException challenge(HttpPeer peer, String code, String message) {
        if (peer.isConsole()) {
            return new ApiException(403, code, message);
        }
        var challenges = verifier.schemes(peer).stream().map(AuthScheme::challenge).toList();
        boolean isSilent =
                challenges.isEmpty()
                        || peer.isBrowser()
                        || !peer.header(SessionModel.CLIENT_HEADER).isEmpty();
        peer.responseHeaders()
                .set("WWW-Authenticate", isSilent ? List.of(SESSION_CHALLENGE) : challenges);
        return new ApiException(401, code, message);
    }

    private String loginAdvice(HttpPeer peer) {
        if (lacksRequiredCertificate(peer)) {
            return "Listener %s requires a client certificate, and so does the %s."
                    .formatted(policy.listeners().getFirst().name(), policy.service().name());
        }
        return methods(peer).isEmpty() && verifier.schemes(peer).isEmpty()
                ? "This cluster requires authentication, but this node has no listener that can verify a password, a token, a ticket or a certificate for the %s."
                        .formatted(policy.service().name())
                : "Authentication is required, or the session has expired.";
    }

    private boolean lacksRequiredCertificate(HttpPeer peer) {
        return verifier.listenersFor(peer).isEmpty();
    }

    public Session session(HttpPeer peer) {
        return describe(peer, identify(peer).orElse(new Identity(null, "", null, null)));
    }

    public LoginResult login(HttpPeer peer, LoginRequest request) {
        var credentials = Credentials.of(request);
        var user = credentials.user();
        var stored =
                policy.credentialsOf(user); // Read first: a concurrent change ends the session.
        var verified = verify(peer, credentials);
        var session =
                sessions.create(
                        verified.principal(),
                        verified.listener(),
                        Math.min(policy.sessionTimeoutMs(), verified.lifetimeMs()),
                        () -> stored.equals(policy.credentialsOf(user)));
        peer.cookies(cookieName).forEach(sessions::remove);
        policy.auditor()
                .onSessionStarted(
                        new Caller(verified.principal(), verified.listener(), peer.address())
                                .actor());
        return new LoginResult(describe(peer, identityOf(session)), cookie(peer, session.id()));
    }

    /// Ends the session, and returns the `Set-Cookie` header that removes its cookie.
    public String logout(HttpPeer peer) {
        peer.cookies(cookieName).forEach(sessions::remove);
        return cookie(peer, "") + "; Max-Age=0";
    }

    /// Without `Path`, the cookie applies to the API's directory, also under a path prefix.
    private String cookie(HttpPeer peer, String value) {
        return cookieName
                + "="
                + value
                + "; HttpOnly; SameSite=Strict"
                + (peer.usesHttps() ? "; Secure" : "");
    }

    private Session describe(HttpPeer peer, Identity identity) {
        var principal = identity.principal();
        return new Session(
                policy.isLoginRequired(),
                methods(peer),
                principal == null ? null : principal.getPrincipalType() + ":" + principal.getName(),
                identity.csrfToken(),
                identity.expiresAtMs());
    }

    private List<LoginMethod> methods(HttpPeer peer) {
        var schemes = verifier.schemes(peer);
        return Stream.of(LoginMethod.values())
                .filter(method ->
                        switch (method) {
                            case PASSWORD -> schemes.contains(AuthScheme.BASIC);
                            case TOKEN -> schemes.contains(AuthScheme.BEARER);
                            case CERTIFICATE -> certificateListener().isPresent();
                        })
                .toList();
    }

    private Optional<LoginListener> certificateListener() {
        return policy.listeners().stream().filter(LoginListener::acceptsCertificates).findFirst();
    }

    private Optional<Identity> identify(HttpPeer peer) {
        if (!policy.isLoginRequired()) {
            return Optional.of(
                    new Identity(
                            KafkaPrincipal.ANONYMOUS,
                            policy.listeners().getFirst().name(),
                            anonymousToken,
                            null));
        }
        var listener = certificateListener().orElse(null);
        if (listener != null && peer.hasCertificate()) {
            return listener.security()
                    .principal(peer.tls(), peer.address().getAddress())
                    .handle((principal, failure) -> {
                        if (failure != null) {
                            policy.auditor()
                                    .onLoginFailed(
                                            peer.unauthenticated(), LoginFailure.NO_PRINCIPAL);
                        }
                        return Optional.ofNullable(principal);
                    })
                    .join()
                    .map(principal ->
                            new Identity(
                                    principal,
                                    listener.name(),
                                    csrfToken("certificate " + principal),
                                    null));
        }
        return bySession(peer).or(() -> byHeader(peer));
    }

    /// The console sends no `Authorization` header of its own. A password is that of a proxy, and
    /// would count as a failed login. A token may be that of a proxy's single sign-on.
    private Optional<Identity> byHeader(HttpPeer peer) {
        var authorization = peer.header("Authorization");
        if (authorization.isEmpty()) {
            return Optional.empty();
        }
        var credentials = Credentials.parse(authorization);
        if (!peer.isConsole()) {
            return Optional.of(verifyHeader(peer, credentials));
        }
        if (credentials.scheme() != AuthScheme.BEARER
                || !verifier.schemes(peer).contains(AuthScheme.BEARER)) {
            return Optional.empty();
        }
        try {
            return Optional.of(verifyHeader(peer, credentials));
        } catch (ApiException _) {
            return Optional.empty(); // The console shows its login form.
        }
    }

    private Identity verifyHeader(HttpPeer peer, Credentials credentials) {
        var verified = verify(peer, credentials);
        if (verified.proof() != null) {
            peer.responseHeaders().set("WWW-Authenticate", "Negotiate " + verified.proof());
        }
        var token = peer.isBrowser() ? csrfToken("header " + verified.principal()) : null;
        return new Identity(verified.principal(), verified.listener(), token, null);
    }

    /// A session replaces the password, but not the certificate that its listener requires.
    private Optional<Identity> bySession(HttpPeer peer) {
        var listeners = verifier.listenersFor(peer).stream().map(LoginListener::name).toList();
        return peer.cookies(cookieName).stream()
                .flatMap(id -> sessions.find(id).stream())
                .filter(session -> listeners.contains(session.listener()))
                .findFirst()
                .map(this::identityOf);
    }

    private Identity identityOf(SessionStore.Entry session) {
        return new Identity(
                session.principal(),
                session.listener(),
                csrfToken("session " + session.id()),
                session.expiresAtMs());
    }

    private SaslLogin.Authenticated verify(HttpPeer peer, Credentials credentials) {
        if (lacksRequiredCertificate(peer)) {
            policy.auditor().onLoginFailed(peer.unauthenticated(), LoginFailure.NO_CERTIFICATE);
            throw challenge(peer, ApiError.AUTHENTICATION_FAILED, loginAdvice(peer));
        }
        return verifier.verify(peer, credentials)
                .orElseThrow(() ->
                        challenge(
                                peer,
                                ApiError.AUTHENTICATION_FAILED,
                                "Authentication failed: the credentials are not valid."));
    }

    private String csrfToken(String subject) {
        try {
            var mac = Mac.getInstance(MAC);
            mac.init(tokenKey);
            return HexFormat.of().formatHex(mac.doFinal(subject.getBytes(UTF_8)));
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("the JDK does not provide " + MAC, impossible);
        }
    }
}
