package io.moldau.broker.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.SettingSources;
import io.moldau.env.Clock;
import io.moldau.env.TestCertificateAuthority;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ListenerTlsTest {
    @Test
    void aCorruptFileKeepsThePreviousCertificates(@TempDir Path directory) throws Exception {
        // given
        var file = new TestCertificateAuthority(directory).pem("node");
        var tls = tls(file);

        // when
        Files.writeString(file, "half a file");
        Files.setLastModifiedTime(file, FileTime.fromMillis(1));
        tls.refresh();

        // then
        assertThat(
                        tls.engine(InetSocketAddress.createUnresolved("client", 1))
                                .join()
                                .getUseClientMode())
                .isFalse();
    }

    @Test
    void aPartiallyWrittenFileIsReloadedOnceCompleteEvenWithTheSameModificationTime(
            @TempDir Path directory) throws Exception {
        // given
        var authority = new TestCertificateAuthority(directory);
        var file = authority.pem("node");
        var tls = tls(file);
        var complete = Files.readString(authority.pem("other", 9));

        // when
        for (var content : List.of(complete.substring(0, 100), complete)) {
            Files.writeString(file, content);
            Files.setLastModifiedTime(file, FileTime.fromMillis(1));
            tls.refresh();
        }

        // then
        assertThat(tls.validity().orElseThrow().daysLeft()).isEqualTo(8);
    }

    @Test
    void reportsTheRemainingValidityOfTheCertificate(@TempDir Path directory) throws Exception {
        var tls = tls(new TestCertificateAuthority(directory).pem("node"));

        assertThat(tls.validity().orElseThrow().daysLeft())
                .isEqualTo(1); // It was issued moments ago for two days.
    }

    @Test
    void reloadsACertificateWhoseKeyIsInItsOwnFile(@TempDir Path directory) throws Exception {
        // given
        var authority = new TestCertificateAuthority(directory);
        authority.pem("node");
        var key = directory.resolve("node.key");
        var tls =
                tls(
                        Map.of(
                                "listeners",
                                "SSL://:0",
                                "ssl.keystore.type",
                                "PEM",
                                "ssl.keystore.location",
                                directory.resolve("node.crt").toString(),
                                "ssl.keystore.key.location",
                                key.toString()));

        // when
        authority.pem("node", 9);
        Files.setLastModifiedTime(key, FileTime.fromMillis(1));
        tls.refresh();

        // then
        assertThat(tls.validity().orElseThrow().daysLeft()).isEqualTo(8);
    }

    private static ListenerTls tls(Path file) {
        return tls(
                Map.of(
                        "listeners",
                        "SSL://:0",
                        "ssl.keystore.type",
                        "PEM",
                        "ssl.keystore.location",
                        file.toString()));
    }

    private static ListenerTls tls(Map<String, String> settings) {
        var config = BrokerConfig.load(SettingSources.of(settings));
        var listener =
                TestSecurity.listener(
                        config.listeners().getFirst(), config, (_, _) -> null, Clock.system());
        return listener.tls().orElseThrow();
    }
}
