package io.moldau.cli.quota;

import io.moldau.cli.common.CliException;
import io.moldau.metadata.QuotaEntity;
import io.moldau.metadata.QuotaEntity.Name;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that select a quota entity. `--user` is not among them: it is the command's login.
@NullMarked
final class EntityOptions {
    @Option(names = "--for-user", paramLabel = "NAME", description = "a user")
    private @Nullable String user;

    @Option(names = "--for-client-id", paramLabel = "ID", description = "a client id")
    private @Nullable String clientId;

    @Option(names = "--for-ip", paramLabel = "ADDRESS", description = "an IP address")
    private @Nullable String ip;

    @Option(names = "--for-default-user", description = "each user without a quota of its own")
    private boolean defaultUser;

    @Option(
            names = "--for-default-client-id",
            description = "each client id without a quota of its own")
    private boolean defaultClientId;

    @Option(names = "--for-default-ip", description = "each address without a quota of its own")
    private boolean defaultIp;

    /// Returns the components that were given, which may be none.
    QuotaEntity filter() {
        var entity =
                new QuotaEntity(
                        name("user", user, defaultUser),
                        name("client-id", clientId, defaultClientId),
                        name("ip", ip, defaultIp));
        if (entity.ip() != null && (entity.user() != null || entity.clientId() != null)) {
            throw CliException.usage(
                    "The quota of an IP address cannot also name a user or a client id.");
        }
        return entity;
    }

    QuotaEntity required() {
        var entity = filter();
        if (entity.equals(new QuotaEntity(null, null, null))) {
            throw CliException.usage(
                    "Say whose quota this is, with --for-user, --for-client-id, --for-ip or their --for-default-… forms. --user is only the login of this command.");
        }
        return entity;
    }

    /// An empty name, as from an unset shell variable, must not select the default.
    private static @Nullable Name name(String type, @Nullable String name, boolean isDefault) {
        if (name == null) {
            return isDefault ? Name.DEFAULT : null;
        }
        if (isDefault) {
            throw CliException.usage(
                    "Use either --for-%s or --for-default-%s.".formatted(type, type));
        }
        if (name.isEmpty() || name.equals(Name.DEFAULT.toString())) {
            throw CliException.usage(
                    "--for-%s needs a name. For the default, use --for-default-%s."
                            .formatted(type, type));
        }
        return new Name(name);
    }
}
