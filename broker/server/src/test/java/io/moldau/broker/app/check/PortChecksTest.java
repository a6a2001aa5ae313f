package io.moldau.broker.app.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.admin.model.Finding.Status;
import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.internode.PeerProtectionPlan;
import io.moldau.metadata.ClusterImage;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Opens no port.
class PortChecksTest {
    private static final String SASL = "listeners=SASL_SSL://:9092";
    private static final String ACLS =
            SASL + " authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer";
    private static final String SECRET = "cluster.secret=0123456789abcdef0123456789abcdef";

    @TempDir Path data;

    private BrokerConfig config(String text) {
        var settings = new HashMap<String, String>();
        settings.put("log.dirs", data.toString());
        for (var setting : text.split(" ", -1)) {
            var parts = setting.split("=", 2);
            settings.put(parts[0], parts[1]);
        }
        return InProcessNodes.config(settings);
    }

    private PortChecks checks(String settings) {
        return new PortChecks(config(settings), ClusterImage.empty());
    }

    @ParameterizedTest
    @CsvSource({
        "listeners=PLAINTEXT://:9092, FAILED",
        "listeners=SSL://:9092, FAILED",
        "listeners=SSL://:9092 ssl.client.auth=requested, FAILED",
        "listeners=PLAINTEXT://127.0.0.1:9092, WARNING",
        "listeners=SASL_PLAINTEXT://:9092, WARNING",
        "listeners=SSL://:9092 ssl.client.auth=required, OK",
        SASL + ", OK"
    })
    void judgesAListener(String settings, Status status) {
        assertThat(checks(settings).clientPorts().getFirst().status()).isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource({
        SASL + ", WARNING",
        ACLS + " allow.everyone.if.no.acl.found=true, WARNING",
        ACLS + ", OK"
    })
    void judgesTheAuthorization(String settings, Status status) {
        assertThat(checks(settings).clientPorts().getLast().status()).isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource({
        "cluster.listen=:9093, FAILED",
        "cluster.listen=:9093 cluster.secret.required=false " + SECRET + ", FAILED",
        "cluster.listen=127.0.0.1:9093, WARNING",
        "cluster.listen=:9093 " + SECRET + ", WARNING",
        "cluster.listen=127.0.0.1:9093 cluster.secret.previous=fedcba9876543210 "
                + SECRET
                + ", WARNING",
        "cluster.listen=127.0.0.1:9093 " + SECRET + ", OK"
    })
    void judgesThePortBetweenNodes(String settings, Status status) {
        var plan = PeerProtectionPlan.of(config(settings));

        var finding = checks(settings).clusterPort(plan.policy(), Optional.of(plan.protection()));

        assertThat(finding.status()).isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource({
        "admin.listen=127.0.0.1:9644, WARNING, without a login",
        "admin.listen=:9644 " + SASL + ", OK, requires a login",
        "admin.listen=:9644 " + ACLS + ", OK, requires a login",
        "admin.listen=:9644 admin.metrics.login.required=true " + ACLS + ", OK, requires a login",
        "admin.listen=:9644 admin.remote.insecure=true, FAILED, anyone",
        "admin.listen=none, OK, no admin endpoint"
    })
    void judgesTheAdminEndpoint(String settings, Status status, String text) {
        var finding = checks(settings).adminPort();

        assertThat(finding.status()).isEqualTo(status);
        assertThat(finding.message()).contains(text);
    }
}
