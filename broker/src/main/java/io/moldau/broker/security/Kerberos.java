package io.moldau.broker.security;

import io.moldau.broker.config.InvalidSettingException;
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

/// GSSAPI: clients bring tickets of a key distribution centre, and the JDK opens them with the key
/// in this node's keytab.
///
/// The node never asks the centre itself, so it starts without it, and has no ticket that could run
/// out. A keytab that changes is read anew.
///
/// Source: RFC 4752, KIP-12.
final class Kerberos {
    static final String MECHANISM = "GSSAPI";

    private static final Logger LOGGER = LoggerFactory.getLogger(Kerberos.class);
    static final String SERVICE = "sasl.kerberos.service.name";
    static final String MODULE = "com.sun.security.auth.module.Krb5LoginModule";

    private Kerberos() {}

    /// Whether JAAS has an entry for this node's principal. A file may be about other mechanisms.
    static boolean isConfigured(MechanismConfig config) {
        return !JaasEntries.withoutKafkaModules(config.jaas()).isEmpty();
    }

    /// The entries with which the node logs in to accept tickets.
    static List<AppConfigurationEntry> acceptorEntries(List<AppConfigurationEntry> entries) {
        return JaasEntries.withoutKafkaModules(entries).stream().map(Kerberos::accepting).toList();
    }

    /// @param node the subject of the login with [#acceptorEntries]
    /// @throws InvalidSettingException if the node has no key
    static ServerMechanism.Servers servers(
            MechanismConfig config, Subject node, CallbackHandler handler) {
        var listener = config.listener().name();
        var service = (String) config.configs().getOrDefault(SERVICE, "kafka");
        tellOtherService(listener, node, service);
        try {
            // Only this looks for the key.
            server(service, node, handler).dispose();
        } catch (SaslException | CompletionException unfit) {
            throw new InvalidSettingException(
                    "Listener %s cannot offer GSSAPI: %s; see its gssapi.sasl.jaas.config."
                            .formatted(listener, Reason.atTheRootOf(unfit).getMessage()));
        }
        return _ -> server(service, node, handler);
    }

    /// Clients would ask the centre for a ticket that this node cannot open, or that nobody has.
    private static void tellOtherService(String listener, Subject node, String service) {
        for (var principal : node.getPrincipals(KerberosPrincipal.class)) {
            if (!principal.getName().startsWith(service + "/")) {
                LOGGER.atWarn()
                        .addKeyValue("listener", listener)
                        .addKeyValue("principal", principal)
                        .addKeyValue(SERVICE, service)
                        .log("clients that ask for this service do not find this node");
            }
        }
    }

    /// Kafka's brokers log in to each other with the same lines, and need tickets for that.
    private static AppConfigurationEntry accepting(AppConfigurationEntry entry) {
        if (!entry.getLoginModuleName().equals(MODULE)) {
            return entry;
        }
        Map<String, Object> options = new HashMap<>(entry.getOptions());
        options.put("isInitiator", "false");
        options.put("storeKey", "true");
        options.put("useTicketCache", "false");
        options.putIfAbsent("principal", "*");
        return new AppConfigurationEntry(MODULE, entry.getControlFlag(), options);
    }

    /// Bound to no host's name: what counts is whose key the node has, and no name is looked up.
    private static SaslServer server(String service, Subject node, CallbackHandler handler)
            throws SaslException {
        var server =
                Subject.callAs(
                        node,
                        () -> Sasl.createSaslServer(MECHANISM, service, null, Map.of(), handler));
        if (server == null) {
            throw new SaslException("this Java has no GSSAPI");
        }
        return server;
    }

    /// Nobody acts for somebody else: who has the ticket is who comes in.
    static void authorize(Callback[] callbacks) {
        for (var callback : callbacks) {
            if (callback instanceof AuthorizeCallback asked) {
                asked.setAuthorized(true);
                asked.setAuthorizedID(asked.getAuthenticationID());
            }
        }
    }

    /// How a user's name is made of a principal.
    ///
    /// @throws InvalidSettingException the rules cannot be read
    static KerberosShortNamer names(Map<String, Object> settings) {
        var rules = settings.get("sasl.kerberos.principal.to.local.rules");
        try {
            return KerberosShortNamer.fromUnparsedRules(
                    ownRealm(), ((List<?>) rules).stream().map(String.class::cast).toList());
        } catch (IllegalArgumentException unreadable) {
            throw new InvalidSettingException(
                    "sasl.kerberos.principal.to.local.rules cannot be %s: %s."
                            .formatted(rules, unreadable.getMessage()));
        }
    }

    /// As `krb5.conf` has it.
    private static String ownRealm() {
        try {
            return new KerberosPrincipal("any").getRealm();
        } catch (IllegalArgumentException none) {
            return "";
        }
    }
}
