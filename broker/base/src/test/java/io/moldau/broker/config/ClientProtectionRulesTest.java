package io.moldau.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.RegisterNode;
import io.moldau.metadata.NodeEndpoint;
import io.moldau.metadata.machine.MetadataMachine;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Unless a test raises the feature level, the image has only what 0.5.0 stores.
class ClientProtectionRulesTest {
    private static final String ACLS =
            " authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer";
    private static final String SECURED = "listeners=SASL_SSL://:1" + ACLS;

    private ClusterImage image = ClusterImage.empty();

    private static BrokerConfig config(int id, String pairs) {
        var settings = new HashMap<>(Map.of("node.id", Integer.toString(id)));
        for (var pair : pairs.replace(" ACLS", ACLS).split(" ", -1)) {
            var parts = pair.split("=", 2);
            settings.put(parts[0], parts[1]);
        }
        return BrokerConfig.load(SettingSources.of(settings));
    }

    private void register(int id, String pairs) {
        var config = config(id, pairs);
        var endpoints =
                config.listeners().stream()
                        .map(each -> new NodeEndpoint(each.name(), "", 1, each.securityProtocol()))
                        .toList();
        apply(
                RegisterNode.standalone(
                        id, Uuid.randomUuid(), Uuid.randomUuid(), endpoints, null, -1));
        var settings = new ConfigService(config);
        settings.start(image);
        settings.reportCommands().forEach(this::apply);
    }

    private void apply(MetadataCommand command) {
        image = MetadataMachine.decide(command, image).image();
    }

    private String rejection(int id, String pairs) {
        return ClientProtectionRules.startRejection(config(id, pairs), image, null).orElse("");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    listeners=SASL_SSL://:1 ACLS | listeners=PLAINTEXT://:1 | authentication,authorizer,encryption
                    listeners=SASL_SSL://:1 | listeners=SASL_PLAINTEXT://:1 | encryption
                    listeners=SASL_SSL://:1 | listeners=SASL_SSL://:1,SSL://:2 | authentication:SSL
                    listeners=SSL://:1 ssl.client.auth=required | listeners=SSL://:1 ssl.client.auth=requested | authentication
                    listeners=PLAINTEXT://:1,SASL_PLAINTEXT://:2 | listeners=PLAINTEXT://:1 | authentication
                    """)
    void registrationShowsWhatIsLost(String before, String after, String names) {
        register(1, before);
        var removal = "client.protection.remove=" + names;

        assertThat(rejection(1, before)).isEmpty();
        assertThat(rejection(1, after)).startsWith("This node last ran").endsWith(removal + ".");
        assertThat(rejection(2, after)).startsWith("The cluster has").endsWith(removal + ".");
        assertThat(ClientProtectionRules.restoreRejection(config(1, after), image).orElseThrow())
                .endsWith(removal + ".");
        assertThat(rejection(1, after + " " + removal)).isEmpty();
        assertThat(rejection(1, before + " " + removal)).contains("could hide a later mistake");
        assertThat(ClientProtectionRules.reportCommand(config(1, before), image)).isEmpty();
    }

    @Test
    void duringARollingChangeOnlyTheChangedNodesMustKeepIt() {
        register(1, SECURED);
        register(2, "listeners=PLAINTEXT://:1");

        assertThat(rejection(1, "listeners=PLAINTEXT://:1")).isNotEmpty();
        assertThat(rejection(2, "listeners=PLAINTEXT://:1")).isEmpty();
        assertThat(rejection(3, "listeners=PLAINTEXT://:1")).isEmpty();
    }

    @Test
    void controllerNeedsNoProtectionForClients() {
        register(1, SECURED);

        assertThat(
                        rejection(
                                2,
                                "process.roles=controller listeners=CONTROLLER://:1 controller.listener.names=CONTROLLER"))
                .isEmpty();
    }

    @Test
    void anonymousSuperUserIsALossOnlyWithAListenerWithoutALogin() {
        var anonymous = " super.users=User:admin;User:ANONYMOUS";
        var open = "listeners=PLAINTEXT://:1" + ACLS;

        assertThat(lost(open, open + anonymous)).containsExactly("anonymous-acls");
        assertThat(lost(SECURED, SECURED + anonymous)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"required, true", "none, false"})
    void recordsNeedALoginOnlyIfEveryTlsListenerRequiresACertificate(
            String second, boolean expected) {
        var pairs =
                "listeners=A://:1,B://:2 listener.security.protocol.map=A:SSL,B:SSL inter.broker.listener.name=A listener.name.a.ssl.client.auth=required listener.name.b.ssl.client.auth="
                        + second;
        register(1, pairs);
        apply(new RaiseFeatureLevel(image.clusterId(), FeatureLevel.NEWEST));
        apply(ClientProtectionRules.reportCommand(config(1, pairs), image).orElseThrow());

        assertThat(ReadProtection.of(image, config(1, pairs)).requiresLogin()).isEqualTo(expected);
    }

    private static Iterable<String> lost(String before, String after) {
        var stored = ClientProtection.parse(ClientProtection.of(config(1, before)).text());
        return ClientProtection.of(config(1, after)).lostSince(stored);
    }
}
