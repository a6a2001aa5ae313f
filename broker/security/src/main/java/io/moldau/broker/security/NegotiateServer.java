package io.moldau.broker.security;

import java.io.IOException;
import java.util.concurrent.CompletionException;
import javax.security.auth.Subject;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.sasl.AuthorizeCallback;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.ietf.jgss.GSSCredential;
import org.ietf.jgss.GSSException;
import org.ietf.jgss.GSSManager;
import org.ietf.jgss.Oid;
import org.jspecify.annotations.Nullable;

/// Verifies the Kerberos ticket of HTTP's `Negotiate` scheme, with or without its SPNEGO envelope.
///
/// The JDK's GSSAPI server cannot do this, because SASL continues with messages that HTTP lacks. To
/// a callback handler and a principal builder, this class looks like that server.
///
/// Source: RFC 4559.
final class NegotiateServer implements SaslServer {
    private static final String KERBEROS_OID = "1.2.840.113554.1.2.2";
    private static final String SPNEGO_OID = "1.3.6.1.5.5.2";

    private final String service;
    private final Subject subject;
    private final CallbackHandler handler;
    private @Nullable String authorizationId;

    /// @param service the service name that is accepted in addition to `HTTP`
    /// @param subject has the node's keys
    NegotiateServer(String service, Subject subject, CallbackHandler handler) {
        this.service = service;
        this.subject = subject;
        this.handler = handler;
    }

    /// @return the token with which the client can verify this node; null if it requested none
    @Override
    public byte @Nullable [] evaluateResponse(byte[] token) throws SaslException {
        try {
            return Subject.callAs(subject, () -> accept(token));
        } catch (CompletionException failure) {
            throw new SaslException("the Kerberos ticket was rejected", failure.getCause());
        }
    }

    private byte @Nullable [] accept(byte[] token)
            throws GSSException, IOException, UnsupportedCallbackException {
        var manager = GSSManager.getInstance();
        var mechanisms = new Oid[] {new Oid(KERBEROS_OID), new Oid(SPNEGO_OID)};
        var context =
                manager.createContext(
                        manager.createCredential(
                                null,
                                GSSCredential.INDEFINITE_LIFETIME,
                                mechanisms,
                                GSSCredential.ACCEPT_ONLY));
        try {
            var proof = context.acceptSecContext(token, 0, token.length);
            if (!context.isEstablished()) {
                throw new SaslException("the client's first mechanism is not Kerberos");
            }
            var requested = context.getTargName().toString().split("[/@]", 2)[0];
            if (!requested.equalsIgnoreCase("HTTP") && !requested.equalsIgnoreCase(service)) {
                throw new SaslException("the ticket is for the service " + requested);
            }
            authorizationId = authorize(context.getSrcName().toString());
            return proof;
        } finally {
            context.dispose();
        }
    }

    private String authorize(String client) throws IOException, UnsupportedCallbackException {
        var callback = new AuthorizeCallback(client, client);
        handler.handle(new Callback[] {callback});
        if (!callback.isAuthorized()) {
            throw new SaslException("the callback handler rejected " + client);
        }
        return callback.getAuthorizedID();
    }

    @Override
    public boolean isComplete() {
        return authorizationId != null;
    }

    @Override
    public String getAuthorizationID() {
        if (authorizationId == null) {
            throw new IllegalStateException("authentication is not complete");
        }
        return authorizationId;
    }

    @Override
    public String getMechanismName() {
        return MechanismNames.GSSAPI;
    }

    @Override
    public @Nullable Object getNegotiatedProperty(String name) {
        return null;
    }

    @Override
    public byte[] unwrap(byte[] incoming, int offset, int length) {
        throw new IllegalStateException("Negotiate does not encrypt");
    }

    @Override
    public byte[] wrap(byte[] outgoing, int offset, int length) {
        throw new IllegalStateException("Negotiate does not encrypt");
    }

    @Override
    public void dispose() {
        // The context does not outlast the only token.
    }
}
