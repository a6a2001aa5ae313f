package io.moldau.cli.node;

import io.moldau.broker.api.security.SaltedPasswords;
import io.moldau.broker.app.AdminLogin;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.PasswordSource;
import io.moldau.metadata.SaltedCredential;
import io.moldau.metadata.UserImage;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.ScramMechanism;
import picocli.CommandLine.Option;

/// The options for users that are created at startup. An existing user keeps its password, so the
/// options can be passed at every start.
public final class InitialUserOptions {
    private static final String PASSWORD_FILE = "--admin-password-file";
    private static final String PASSWORD_VARIABLE = "MOLDAU_ADMIN_PASSWORD";
    private static final Pattern SCRAM =
            Pattern.compile("(SCRAM-SHA-(?:256|512))=\\[?(.*?)]?", Pattern.DOTALL);

    @Option(
            names = "--admin-user",
            paramLabel = "NAME",
            description = {
                "admin user, created at the first start, that bypasses ACLs; the password is"
                        + " prompted for or read from",
                PASSWORD_FILE + " or " + PASSWORD_VARIABLE
            })
    private String admin;

    @Option(
            names = PASSWORD_FILE,
            paramLabel = "FILE",
            description = "file whose first line is the password of --admin-user")
    private Path passwordFile;

    @Option(
            names = "--add-scram",
            paramLabel = "MECHANISM=[name=…,password=…]",
            description = {
                "SCRAM user to create at the first start, as with kafka-storage.sh format; all"
                        + " users of this machine",
                "can read the command line"
            })
    private final List<String> scram = new ArrayList<>();

    private Optional<AdminLogin> login = Optional.empty();

    /// Reads the password of `--admin-user` at the first call.
    Optional<AdminLogin> adminLogin(Map<String, String> environment) {
        if (admin != null && login.isEmpty()) {
            var source = new PasswordSource(passwordFile, PASSWORD_VARIABLE, PASSWORD_FILE);
            login = Optional.of(new AdminLogin(admin, source.readInitial(admin, environment)));
        }
        return login;
    }

    public List<UserImage> users(Map<String, String> environment) {
        var users = new ArrayList<UserImage>();
        adminLogin(environment).map(AdminLogin::user).ifPresent(users::add);
        scram.forEach(text -> users.add(user(text)));
        var byName = new LinkedHashMap<String, UserImage>();
        users.forEach(user -> byName.merge(user.name(), user, InitialUserOptions::merge));
        return List.copyOf(byName.values());
    }

    /// A user can be named once for each mechanism. Of two equal mechanisms, the first applies.
    private static UserImage merge(UserImage first, UserImage second) {
        var credentials = new HashMap<>(second.credentials());
        credentials.putAll(first.credentials());
        return new UserImage(first.name(), Map.copyOf(credentials), first.admin());
    }

    private static UserImage user(String text) {
        var parts = SCRAM.matcher(text);
        if (!parts.matches()) {
            throw invalidScramOption();
        }
        var mechanism = ScramMechanism.fromMechanismName(parts.group(1));
        var fields = new HashMap<String, String>();
        for (var pair : parts.group(2).split(",(?=(?:name|password|iterations)=)", -1)) {
            int equals = pair.indexOf('=');
            fields.put(pair.substring(0, Math.max(0, equals)), pair.substring(equals + 1));
        }
        var name = fields.remove("name");
        var password = fields.remove("password");
        var iterations =
                fields.getOrDefault(
                        "iterations", Integer.toString(SaltedCredential.ITERATIONS_DEFAULT));
        fields.remove("iterations");
        if (name == null
                || password == null
                || !fields.isEmpty()
                || !iterations.matches("\\d{1,9}")) {
            throw invalidScramOption();
        }
        var credential = credential(mechanism, Integer.parseInt(iterations), password);
        return new UserImage(name, Map.of(mechanism, credential), false);
    }

    /// The message omits the argument, which contains a password.
    private static CliException invalidScramOption() {
        return CliException.usage(
                "--add-scram takes 'SCRAM-SHA-256=[name=alice,password=…,iterations=%s]', or SCRAM-SHA-512."
                        .formatted(SaltedCredential.ITERATIONS_DEFAULT));
    }

    private static SaltedCredential credential(
            ScramMechanism mechanism, int iterations, String password) {
        if (iterations < SaltedCredential.ITERATIONS_MIN
                || iterations > SaltedCredential.ITERATIONS_MAX) {
            throw CliException.usage(
                    "The iterations of a SCRAM credential must be between %s and %s."
                            .formatted(
                                    SaltedCredential.ITERATIONS_MIN,
                                    SaltedCredential.ITERATIONS_MAX));
        }
        return SaltedPasswords.credential(
                mechanism, iterations, password.getBytes(StandardCharsets.UTF_8));
    }
}
