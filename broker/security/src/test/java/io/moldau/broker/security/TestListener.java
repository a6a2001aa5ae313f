package io.moldau.broker.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.SettingSources;
import io.moldau.env.Clock;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/// The security of a listener named EXT, without a socket.
final class TestListener implements AutoCloseable {
    static final String PREFIX = "listener.name.ext.";

    final BrokerConfig config;
    final DynamicListenerSecurity security;

    /// @param lines `key=value`, with `~` for [#PREFIX]
    TestListener(String protocol, String... lines) {
        config = config(protocol, lines);
        security =
                new DynamicListenerSecurity(
                        config.listeners().getFirst(),
                        (_, _) -> null,
                        TestSecurity.noTokens(),
                        Clock.system());
        security.reconfigure(config);
    }

    static BrokerConfig config(String protocol, String... lines) {
        var settings = settings(lines);
        settings.put("listeners", "EXT://127.0.0.1:0,OTHER://127.0.0.1:0");
        settings.put("listener.security.protocol.map", "OTHER:PLAINTEXT,EXT:" + protocol);
        return BrokerConfig.load(SettingSources.of(settings));
    }

    private static Map<String, String> settings(String... lines) {
        var settings = new HashMap<String, String>();
        for (var line : lines) {
            var parts = line.split("=", 2);
            settings.put(parts[0].replace("~", PREFIX), parts[1]);
        }
        return settings;
    }

    /// The configuration after a dynamic change.
    BrokerConfig changed(String... lines) {
        return config.withPerBrokerConfig(settings(lines));
    }

    SaslAuthenticator authenticator(String mechanism, Consumer<KafkaPrincipal> onAuthenticated) {
        var loopback = InetAddress.getLoopbackAddress();
        var authenticator =
                security.get().newAuthenticator(loopback, loopback, onAuthenticated).orElseThrow();
        authenticator.selectMechanism(mechanism, false);
        return authenticator;
    }

    /// The user that one token authenticates; empty if it does not.
    Optional<String> user(String mechanism, String token) {
        var principal = new AtomicReference<KafkaPrincipal>();
        authenticator(mechanism, principal::set)
                .authenticate(token.getBytes(UTF_8), Runnable::run)
                .join();
        return Optional.ofNullable(principal.get()).map(KafkaPrincipal::getName);
    }

    Optional<String> bearer(String jwt) {
        return user("OAUTHBEARER", "n,,\u0001auth=Bearer " + jwt + "\u0001\u0001");
    }

    @Override
    public void close() {
        security.close();
    }
}
