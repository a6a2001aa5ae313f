package io.moldau.broker.config;

import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.broker.text.CommaList;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/// Derives JAAS settings and initial SCRAM users as Bitnami's image does, from `KAFKA_CLIENT_USERS`
/// and the related variables. A setting that is given explicitly wins.
///
/// The image's default password is public, so no user is created without a password variable.
final class BitnamiSasl {
    private static final String MECHANISMS = "sasl.enabled.mechanisms";
    private static final String USERS = "KAFKA_CLIENT_USERS";
    private static final String PASSWORDS = "KAFKA_CLIENT_PASSWORDS";
    private static final String DERIVED = "Bitnami's user variables";
    private static final Pattern SEPARATOR = Pattern.compile("[,;\\s]+");

    private final ContainerImageVariables variables;
    private final MergedSettings merged;
    private final List<InitialUser> initialUsers = new ArrayList<>();

    /// The credentials with which a node authenticates to other nodes.
    private record Login(String user, String password) {}

    private BitnamiSasl(ContainerImageVariables variables, MergedSettings merged) {
        this.variables = variables;
        this.merged = merged;
    }

    /// @return the SCRAM users that a new cluster starts with
    static List<InitialUser> apply(ContainerImageVariables variables, MergedSettings merged) {
        var listeners = merged.listeners();
        List<String> authenticated =
                listeners.names().stream().filter(listeners::usesSasl).toList();
        if (authenticated.isEmpty()
                || !variables.has("KAFKA_(CLIENT|INTER_BROKER|CONTROLLER)_.*")) {
            return List.of();
        }
        var sasl = new BitnamiSasl(variables, merged);
        merged.putIfAbsent(MECHANISMS, "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512", DERIVED);
        authenticated.forEach(sasl::configure);
        return sasl.initialUsers.stream().distinct().toList();
    }

    private void configure(String listener) {
        var controllers = CommaList.items(lower(merged.text("controller.listener.names")));
        if (controllers.contains(listener)) {
            configureController(listener);
            return;
        }
        Optional<Login> login =
                listener.equals(interBrokerListener())
                        ? login("KAFKA_INTER_BROKER", "user")
                        : Optional.empty();
        Map<String, String> clients = clients();
        String listenerMechanisms =
                merged.text(ListenerSettings.PREFIX + listener + "." + MECHANISMS);
        for (String mechanism :
                CommaList.items(
                        listenerMechanisms.isEmpty()
                                ? merged.text(MECHANISMS)
                                : listenerMechanisms)) {
            jaas(listener, mechanism, login, clients);
            clients.forEach((user, password) -> scramUser(mechanism, user, password));
        }
        String interBrokerMechanism = merged.text("sasl.mechanism.inter.broker.protocol");
        login.ifPresent(node -> scramUser(interBrokerMechanism, node.user(), node.password()));
    }

    private void configureController(String listener) {
        String mechanism = merged.text("sasl.mechanism.controller.protocol");
        Optional<Login> login = login("KAFKA_CONTROLLER", "controller_user");
        if (!mechanism.isEmpty() && login.isPresent()) {
            merged.putIfAbsent(
                    ListenerSettings.PREFIX + listener + "." + MECHANISMS, mechanism, DERIVED);
            jaas(listener, mechanism, login, Map.of());
            scramUser(mechanism, login.get().user(), login.get().password());
        }
    }

    private String interBrokerListener() {
        String name = merged.text("inter.broker.listener.name");
        String protocol = merged.text("security.inter.broker.protocol");
        return lower(!name.isEmpty() ? name : !protocol.isEmpty() ? protocol : "INTERNAL");
    }

    private Optional<Login> login(String prefix, String defaultUser) {
        Optional<String> user = variables.get(prefix + "_USER");
        Optional<String> password = variables.get(prefix + "_PASSWORD");
        if (user.isPresent() && password.isEmpty()) {
            throw new InvalidSettingException(
                    "%s_USER is set without a password; set %s_PASSWORD."
                            .formatted(prefix, prefix));
        }
        return password.map(text -> new Login(user.orElse(defaultUser), text));
    }

    private Map<String, String> clients() {
        List<String> passwords = split(variables.get(PASSWORDS).orElse(""));
        List<String> users = split(variables.get(USERS).orElse(passwords.isEmpty() ? "" : "user"));
        if (users.size() != passwords.size()) {
            throw new InvalidSettingException(
                    "%s has %s names and %s has %s passwords; give each user one password."
                            .formatted(USERS, users.size(), PASSWORDS, passwords.size()));
        }
        Map<String, String> clients = new LinkedHashMap<>();
        for (int i = 0; i < users.size(); i++) {
            clients.put(users.get(i), passwords.get(i));
        }
        return clients;
    }

    private static List<String> split(String list) {
        return SEPARATOR.splitAsStream(list).filter(item -> !item.isEmpty()).toList();
    }

    private void jaas(
            String listener, String mechanism, Optional<Login> login, Map<String, String> clients) {
        boolean isPlain = mechanism.equals("PLAIN");
        if (!isPlain && !ScramMechanism.isScram(mechanism)) {
            return;
        }
        Map<String, String> options = new LinkedHashMap<>();
        login.ifPresent(node -> {
            options.put("username", node.user());
            options.put("password", node.password());
        });
        if (isPlain) {
            clients.forEach((user, password) -> options.put("user_" + user, password));
            login.ifPresent(node -> options.put("user_" + node.user(), node.password()));
        }
        var line = new StringBuilder();
        line.append((isPlain ? PlainLoginModule.class : ScramLoginModule.class).getName());
        line.append(" required");
        options.forEach((name, value) ->
                line.append(' ').append(quoted(name)).append('=').append(quoted(value)));
        merged.putIfAbsent(
                ListenerSettings.PREFIX + listener + "." + lower(mechanism) + ".sasl.jaas.config",
                line.append(';').toString(),
                DERIVED);
    }

    private void scramUser(String mechanism, String user, String password) {
        if (ScramMechanism.isScram(mechanism)) {
            initialUsers.add(new InitialUser(user, mechanism, new Password(password)));
        }
    }

    private static String quoted(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    private static String lower(String text) {
        return text.toLowerCase(Locale.ROOT);
    }
}
