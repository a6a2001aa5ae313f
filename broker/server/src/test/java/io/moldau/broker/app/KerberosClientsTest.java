package io.moldau.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.security.TestKerberosRealm;
import io.moldau.testing.Prerequisites;
import io.moldau.testing.TestClients;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import javax.security.auth.callback.Callback;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.sasl.AuthorizeCallback;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Kafka's Java client with tickets from MIT Kerberos.
class KerberosClientsTest {
    private static final String REALM_FILE = "java.security.krb5.conf";
    private static final Locale LOCALE = Locale.getDefault();

    @TempDir static Path directory;
    private static TestKerberosRealm realm;
    private static String service;
    private static BrokerNode node;

    @BeforeAll
    static void start() throws Exception {
        TestKerberosRealm.missing().ifPresent(Prerequisites::missing);
        Locale.setDefault(Locale.ROOT); // Java formats ticket times with the locale's digits.
        realm = new TestKerberosRealm(directory.resolve("realm"));
        System.setProperty(REALM_FILE, realm.configuration().toString());
        service = "kafka/" + InetAddress.getLoopbackAddress().getCanonicalHostName();
        var keytab = realm.keytab(service);
        var settings = new HashMap<String, String>();
        settings.put("listeners", "NAMED://127.0.0.1:0,ANY://127.0.0.1:0,HANDLER://127.0.0.1:0");
        settings.put(
                "listener.security.protocol.map",
                "NAMED:SASL_PLAINTEXT,ANY:SASL_PLAINTEXT,HANDLER:SASL_PLAINTEXT");
        settings.put("sasl.enabled.mechanisms", "GSSAPI");
        settings.put(
                "listener.name.named.gssapi.sasl.jaas.config",
                principal(TestKerberosRealm.qualified(service), keytab));
        settings.put("listener.name.any.gssapi.sasl.jaas.config", principal("*", keytab));
        settings.put("listener.name.handler.gssapi.sasl.jaas.config", principal("*", keytab));
        settings.put(
                "listener.name.handler.gssapi.sasl.server.callback.handler.class",
                OnlyKim.class.getName());
        settings.put(
                "sasl.kerberos.principal.to.local.rules", "RULE:[2:$1-$2](job-.*),RULE:[1:$1]");
        settings.put(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        settings.put("super.users", "User:ann;User:job-night");
        settings.put("log.dir", directory.resolve("data").toString());
        node = InProcessNodes.startNode(settings);
    }

    @AfterAll
    static void stop() {
        if (node != null) {
            node.close();
        }
        if (realm != null) {
            realm.close();
        }
        System.clearProperty(REALM_FILE);
        Locale.setDefault(LOCALE);
    }

    private static String principal(String name, Path keytab) {
        return "com.sun.security.auth.module.Krb5LoginModule required refreshKrb5Config=true useKeyTab=true storeKey=true keyTab=\"%s\" principal=\"%s\";"
                .formatted(keytab, name);
    }

    private static Admin client(String name) throws Exception {
        return client(0, name, realm.keytab(name));
    }

    private static Admin client(int listener, String name, Path keytab) {
        return TestClients.of("127.0.0.1:" + node.listeners().get(listener).port())
                .with(
                        Map.of(
                                "security.protocol",
                                "SASL_PLAINTEXT",
                                "sasl.mechanism",
                                "GSSAPI",
                                "sasl.kerberos.service.name",
                                "kafka",
                                "sasl.jaas.config",
                                principal(TestKerberosRealm.qualified(name), keytab)))
                .admin();
    }

    @Test
    void thePrincipalIsMappedByThePrincipalToLocalRules() throws Exception {
        for (var name : new String[] {"ann", "job/night"}) {
            try (var admin = client(name)) {
                // Only these two are super users.
                assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get()).isEmpty();
            }
        }
        try (var admin = client("bob")) {
            assertThatThrownBy(() -> admin.describeAcls(AclBindingFilter.ANY).values().get())
                    .hasCauseInstanceOf(ClusterAuthorizationException.class);
        }
    }

    @Test
    void aWildcardServicePrincipalAcceptsTicketsForAnyKeyInTheKeytab() throws Exception {
        try (var admin = client(1, "joe", realm.keytab("joe"))) {
            assertThat(admin.describeCluster().nodes().get()).hasSize(1);
        }
    }

    public static final class OnlyKim implements AuthenticateCallbackHandler {
        @Override
        public void configure(
                Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> jaas) {}

        @Override
        public void handle(Callback[] callbacks) {
            var callback = (AuthorizeCallback) callbacks[0];
            callback.setAuthorized(callback.getAuthenticationID().startsWith("kim@"));
        }

        @Override
        public void close() {}
    }

    @Test
    void aCallbackHandlerDecidesWhichTicketsAreAccepted() throws Exception {
        try (var kim = client(2, "kim", realm.keytab("kim"));
                var lee = client(2, "lee", realm.keytab("lee"))) {
            assertThat(kim.describeCluster().nodes().get()).hasSize(1);
            assertThatThrownBy(() -> lee.describeCluster().nodes().get())
                    .hasCauseInstanceOf(SaslAuthenticationException.class);
        }
    }

    @Test
    void aNewServiceKeyIsUsedWithoutARestart() throws Exception {
        realm.rekeyed(service);

        try (var admin = client("eve")) {
            assertThat(admin.describeCluster().nodes().get()).hasSize(1);
        }
    }

    @Test
    void authenticationFailsIfNoRuleMapsThePrincipal() throws Exception {
        try (var admin = client("some/one")) {
            assertThatThrownBy(() -> admin.describeCluster().nodes().get())
                    .hasCauseInstanceOf(SaslAuthenticationException.class);
        }
    }
}
