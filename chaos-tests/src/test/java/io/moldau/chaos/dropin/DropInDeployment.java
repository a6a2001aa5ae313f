package io.moldau.chaos.dropin;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The settings of one cluster, from a file in `resources/dropin`, with its hosts and paths filled
/// in. Node `n` has the address `127.0.SUBNET.n`; clients use port 9092 and controllers port 9093.
///
/// A file has these sections: `[all]`, `[broker IDS]` and `[controller IDS]` for nodes,
/// `[anonymous]` for a client without credentials, `[user]` for what an authenticated client adds
/// to that, and `[file NAME]` for a file in the secrets directory.
final class DropInDeployment {
    static final int UNAUTHENTICATED_NODE_ID = 9;
    private static final String PASSWORD = "store-secret";

    private final Map<String, List<String>> sections = new LinkedHashMap<>();
    private final Path directory;
    private final int subnet;

    DropInDeployment(String style, Path directory, int subnet) throws Exception {
        this.directory = directory;
        this.subnet = subnet;
        String text;
        try (var in = DropInDeployment.class.getResourceAsStream("/dropin/" + style + ".txt")) {
            text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
        List<String> section = new ArrayList<>();
        for (String line : text.lines().toList()) {
            if (line.startsWith("[")) {
                section = new ArrayList<>();
                sections.put(line.substring(1, line.length() - 1), section);
            } else if (!line.isBlank()) {
                section.add(line);
            }
        }
        Files.createDirectories(secrets());
        for (String name : sections.keySet()) {
            if (name.startsWith("file ")) {
                Files.write(secrets().resolve(name.substring(5)), sections.get(name));
            }
        }
        if (text.contains("@password@")) {
            writeStores();
        }
    }

    /// One self-signed certificate for all nodes, which is also the authenticated client's.
    private void writeStores() throws Exception {
        Path keyStore = secrets().resolve("kafka.keystore.jks");
        String names =
                IntStream.rangeClosed(1, 5)
                        .mapToObj(id -> "ip:" + host(id))
                        .collect(Collectors.joining(","));
        var command = new ArrayList<String>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.addAll(List.of("-genkeypair", "-alias", "kafka", "-keyalg", "EC"));
        command.addAll(List.of("-dname", "CN=kafka,O=io.strimzi", "-ext", "san=" + names));
        command.addAll(List.of("-keystore", keyStore.toString(), "-storepass", PASSWORD));
        var keytool = new ProcessBuilder(command).redirectErrorStream(true).start();
        var output = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (keytool.waitFor() != 0) {
            throw new IOException("keytool failed: " + output);
        }
        var keys = KeyStore.getInstance(keyStore.toFile(), PASSWORD.toCharArray());
        var trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        trusted.setCertificateEntry("kafka", keys.getCertificate("kafka"));
        try (var out = Files.newOutputStream(secrets().resolve("kafka.truststore.jks"))) {
            trusted.store(out, PASSWORD.toCharArray());
        }
        Files.writeString(secrets().resolve("credentials"), PASSWORD + "\n");
    }

    private Path secrets() {
        return directory.resolve("secrets");
    }

    Path home(int id) {
        return directory.resolve("node-" + id);
    }

    String host(int id) {
        return "127.0." + subnet + "." + id;
    }

    List<Integer> brokers() {
        return ids("broker ");
    }

    List<Integer> nodes() {
        var all = new ArrayList<>(ids("controller "));
        all.addAll(brokers());
        return all;
    }

    private List<Integer> ids(String kind) {
        return sections.keySet().stream()
                .filter(name -> name.startsWith(kind))
                .flatMap(name -> List.of(name.substring(kind.length()).split(" ", -1)).stream())
                .map(Integer::valueOf)
                .toList();
    }

    /// Returns a node's environment variables, whose names are upper case, and the lines of its
    /// settings file.
    Map<String, String> node(int id) {
        Map<String, String> settings = pairs("all", id);
        for (String name : sections.keySet()) {
            if (name.matches("(broker|controller).* " + id + "( .*)?")) {
                settings.putAll(pairs(name, id));
            }
        }
        return settings;
    }

    /// Returns the settings of a broker that knows the cluster id and the controllers' addresses,
    /// but has no credentials.
    Map<String, String> unauthenticatedNode() {
        Map<String, String> settings = new LinkedHashMap<>();
        node(1).forEach((key, value) -> {
            if (key.endsWith("CLUSTER_ID")) {
                settings.put("CLUSTER_ID", value);
            } else if (key.matches("(?i).*controller.quorum.voters")) {
                settings.put("controller.quorum.voters", value);
            }
        });
        String host = host(UNAUTHENTICATED_NODE_ID);
        settings.put("node.id", Integer.toString(UNAUTHENTICATED_NODE_ID));
        settings.put("process.roles", "broker");
        settings.put(
                "listeners", "PLAINTEXT://%s:9092,PLAINTEXT_HOST://%s:9095".formatted(host, host));
        settings.put("controller.listener.names", "CONTROLLER");
        settings.put(
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT,CONTROLLER:PLAINTEXT");
        settings.put("initial.broker.registration.timeout.ms", "15000");
        settings.put("log.dirs", home(UNAUTHENTICATED_NODE_ID).resolve("data").toString());
        return settings;
    }

    Map<String, Object> anonymousClient(List<Integer> bootstrap) {
        Map<String, Object> settings = new LinkedHashMap<>(pairs("anonymous", 0));
        settings.put(
                "bootstrap.servers",
                bootstrap.stream().map(id -> host(id) + ":9092").collect(Collectors.joining(",")));
        return settings;
    }

    Map<String, Object> authenticatedClient(List<Integer> bootstrap) {
        Map<String, Object> settings = anonymousClient(bootstrap);
        settings.putAll(pairs("user", 0));
        return settings;
    }

    private Map<String, String> pairs(String section, int id) {
        Map<String, String> pairs = new LinkedHashMap<>();
        for (String line : sections.getOrDefault(section, List.of())) {
            String[] pair = line.split("=", 2);
            pairs.put(
                    pair[0],
                    pair[1].replace("@id@", Integer.toString(id))
                            .replace("@host@", host(id))
                            .replaceAll("@host(\\d)@", "127.0." + subnet + ".$1")
                            .replace("@data@", home(id).resolve("data").toString())
                            .replace("@secrets@", secrets().toString())
                            .replace("@password@", PASSWORD));
        }
        return pairs;
    }
}
