package io.moldau.chaos.clients;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.serialization.StringSerializer;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaTemplate;

/// Sends one record per line of standard input with spring-kafka. A line has the protocol, address,
/// mechanism, user and password. For Kerberos, the last two are the principal and the keytab.
final class SpringSaslProducer {
    private SpringSaslProducer() {}

    /// @param arguments the path of the trusted certificate
    public static void main(String[] arguments) throws Exception {
        var lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (var line = lines.readLine(); line != null; line = lines.readLine()) {
            var words = line.split(" ", -1);
            send(JavaSaslProducer.settings(words, arguments[0]));
            System.out.println(words[0] + " " + words[2]);
        }
    }

    private static void send(Map<String, Object> settings) throws Exception {
        var factory =
                new DefaultKafkaProducerFactory<>(
                        settings, new StringSerializer(), new StringSerializer());
        try {
            new KafkaTemplate<>(factory).send("logins", "spring-kafka").get(20, TimeUnit.SECONDS);
        } finally {
            factory.destroy();
        }
    }
}
