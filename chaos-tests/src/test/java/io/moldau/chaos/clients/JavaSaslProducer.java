package io.moldau.chaos.clients;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/// Sends one record per line of standard input with the `kafka-clients` on the class path. See
/// [SpringSaslProducer] for the input format.
final class JavaSaslProducer {
    private static final String PASSWORD_JAAS_TEMPLATE =
            "org.apache.kafka.common.security.MODULELoginModule required username=\"%s\""
                    + " password=\"%s\";";

    private JavaSaslProducer() {}

    /// @param arguments the path of the trusted certificate
    public static void main(String[] arguments) throws Exception {
        var lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (var line = lines.readLine(); line != null; line = lines.readLine()) {
            var words = line.split(" ", -1);
            var serializer = new StringSerializer();
            try (var producer =
                    new KafkaProducer<>(settings(words, arguments[0]), serializer, serializer)) {
                producer.send(new ProducerRecord<>("logins", "kafka-clients"))
                        .get(20, TimeUnit.SECONDS);
            }
            System.out.println(words[0] + " " + words[2]);
        }
    }

    /// @param words the protocol, address, mechanism, user and password
    /// @param truststore the path of the trusted certificate
    static Map<String, Object> settings(String[] words, String truststore) {
        return Map.of(
                "security.protocol",
                words[0],
                "bootstrap.servers",
                words[1],
                "sasl.mechanism",
                words[2],
                "sasl.jaas.config",
                jaasConfig(words[2], words[3], words[4]),
                "sasl.kerberos.service.name",
                "kafka",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                truststore);
    }

    private static String jaasConfig(String mechanism, String user, String secret) {
        var template =
                switch (mechanism) {
                    case "GSSAPI" ->
                            "com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true"
                                    + " storeKey=true principal=\"%s\" keyTab=\"%s\";";
                    case "PLAIN" -> PASSWORD_JAAS_TEMPLATE.replace("MODULE", "plain.Plain");
                    default -> PASSWORD_JAAS_TEMPLATE.replace("MODULE", "scram.Scram");
                };
        return template.formatted(user, secret);
    }
}
