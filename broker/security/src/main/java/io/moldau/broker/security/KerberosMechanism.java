package io.moldau.broker.security;

import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.env.FailureCauses;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import javax.security.auth.Subject;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.sasl.AuthorizeCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.security.kerberos.KerberosShortNamer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The GSSAPI mechanism. Clients present service tickets from a key distribution center (KDC), and
/// the JDK decrypts them with the key in this node's keytab.
///
/// The node never contacts the KDC, so it can start while the KDC is unavailable and has no ticket
/// to renew. A changed keytab is reloaded.
///
/// Source: RFC 4752, KIP-12.
final class KerberosMechanism {

    private static final Logger LOGGER = LoggerFactory.getLogger(KerberosMechanism.class);

    private KerberosMechanism() {}

    /// Returns true if the JAAS configuration has an entry for this node's principal. A JAAS file
    /// may contain only entries for other mechanisms.
    static boolean isConfigured(MechanismConfig config) {
        return !JaasEntries.withoutKafkaModules(config.jaas()).isEmpty();
    }

    /// Returns the JAAS entries with which the node logs in as an acceptor.
    static List<AppConfigurationEntry> acceptorEntries(List<AppConfigurationEntry> entries) {
        return JaasEntries.withoutKafkaModules(entries).stream()
                .map(KerberosMechanism::toAcceptorEntry)
                .toList();
    }

    /// @param subject the subject that results from the JAAS login with [#acceptorEntries]
    /// @throws InvalidSettingException if the node has no key
    static ServerFactory serverFactory(
            MechanismConfig config, Subject subject, CallbackHandler handler) {
        var listener = config.listener().name();
        var service =
                (String) config.configs().getOrDefault(MechanismConfig.KERBEROS_SERVICE, "kafka");
        warnIfServiceNameDiffers(listener, subject, service);
        try {
            // The JDK looks up the key only when a server is created.
            createServer(service, subject, handler).dispose();
        } catch (SaslException | CompletionException failure) {
            throw new InvalidSettingException(
                    "Listener %s cannot enable GSSAPI: %s; check its gssapi.sasl.jaas.config."
                            .formatted(listener, FailureCauses.rootCause(failure).getMessage()));
        }
        return new ServerFactory() {
            @Override
            public SaslServer create(InetAddress local) throws SaslException {
                return createServer(service, subject, handler);
            }

            @Override
            public SaslServer createForHttp(InetAddress local) {
                return new NegotiateServer(service, subject, handler);
            }
        };
    }

    /// With a different service name, clients request a ticket that the KDC cannot issue or that
    /// this node cannot decrypt.
    private static void warnIfServiceNameDiffers(String listener, Subject subject, String service) {
        for (var principal : subject.getPrincipals(KerberosPrincipal.class)) {
            if (!principal.getName().startsWith(service + "/")) {
                LOGGER.atWarn()
                        .addKeyValue("listener", listener)
                        .addKeyValue("principal", principal)
                        .addKeyValue(MechanismConfig.KERBEROS_SERVICE, service)
                        .log(
                                "Kerberos principal does not match the service name; clients that"
                                        + " use this service name cannot authenticate");
            }
        }
    }

    /// Makes an entry acceptor-only. Kafka's brokers use the same entry to authenticate to each
    /// other, so it is usually configured to obtain tickets.
    private static AppConfigurationEntry toAcceptorEntry(AppConfigurationEntry entry) {
        if (!entry.getLoginModuleName().equals(JaasEntries.KERBEROS_MODULE)) {
            return entry;
        }
        Map<String, Object> options = new HashMap<>(entry.getOptions());
        options.put("isInitiator", "false");
        options.put("storeKey", "true");
        options.put("useTicketCache", "false");
        options.putIfAbsent("principal", "*");
        return new AppConfigurationEntry(
                JaasEntries.KERBEROS_MODULE, entry.getControlFlag(), options);
    }

    /// Creates a server that is not bound to a host name. It accepts tickets for any principal
    /// whose key the node has, and needs no DNS lookup.
    private static SaslServer createServer(String service, Subject subject, CallbackHandler handler)
            throws SaslException {
        var server =
                Subject.callAs(
                        subject,
                        () ->
                                Sasl.createSaslServer(
                                        MechanismNames.GSSAPI, service, null, Map.of(), handler));
        if (server == null) {
            throw new SaslException("this Java runtime does not support GSSAPI");
        }
        return server;
    }

    /// Ignores the requested authorization id, so a client cannot act as another principal.
    static void authorize(Callback[] callbacks) {
        for (var callback : callbacks) {
            if (callback instanceof AuthorizeCallback authorizeCallback) {
                authorizeCallback.setAuthorized(true);
                authorizeCallback.setAuthorizedID(authorizeCallback.getAuthenticationID());
            }
        }
    }

    /// Returns the mapping from Kerberos principals to user names.
    ///
    /// @throws InvalidSettingException if the rules cannot be parsed
    static KerberosShortNamer shortNamer(Map<String, Object> settings) {
        var rules = settings.get("sasl.kerberos.principal.to.local.rules");
        try {
            return KerberosShortNamer.fromUnparsedRules(
                    defaultRealm(), ((List<?>) rules).stream().map(String.class::cast).toList());
        } catch (IllegalArgumentException invalid) {
            throw new InvalidSettingException(
                    "Invalid value %s for sasl.kerberos.principal.to.local.rules: %s."
                            .formatted(rules, invalid.getMessage()));
        }
    }

    /// Returns the default realm from `krb5.conf`, or an empty string if there is none.
    private static String defaultRealm() {
        try {
            return new KerberosPrincipal("any").getRealm();
        } catch (IllegalArgumentException noDefaultRealm) {
            return "";
        }
    }
}
