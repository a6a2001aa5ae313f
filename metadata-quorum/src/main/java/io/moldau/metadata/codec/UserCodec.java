package io.moldau.metadata.codec;

import io.moldau.metadata.Administrator;
import io.moldau.metadata.MetadataCommand.AlterUser;
import io.moldau.metadata.SaltedCredential;
import io.moldau.metadata.UserImage;
import io.moldau.proto.metadata.KeepAdministrator;
import io.moldau.proto.metadata.ScramCredential;
import io.moldau.proto.metadata.User;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ScramMechanism;

/// Converts user commands and SCRAM credentials to and from their protobuf messages.
final class UserCodec {
    private UserCodec() {}

    static io.moldau.proto.metadata.AlterUser encode(AlterUser alter) {
        var proto =
                io.moldau.proto.metadata.AlterUser.newBuilder()
                        .setName(alter.name())
                        .addAllUpsertions(encode(alter.upsertions()));
        alter.deletions().stream()
                .sorted()
                .forEach(mechanism -> proto.addDeletions(mechanism.type()));
        return proto.build();
    }

    static AlterUser decode(io.moldau.proto.metadata.AlterUser proto) {
        return new AlterUser(
                proto.getName(),
                decode(proto.getUpsertionsList()),
                proto.getDeletionsList().stream()
                        .map(UserCodec::mechanism)
                        .collect(Collectors.toUnmodifiableSet()));
    }

    static KeepAdministrator.Builder encode(Administrator remaining) {
        var proto =
                KeepAdministrator.newBuilder()
                        .setUser(remaining.user())
                        .setMechanism(remaining.mechanism().type());
        return remaining.acl() == null ? proto : proto.setAcl(AclCodec.encode(remaining.acl()));
    }

    static Administrator decode(KeepAdministrator proto) {
        return new Administrator(
                proto.getUser(),
                mechanism(proto.getMechanism()),
                proto.hasAcl() ? AclCodec.decode(proto.getAcl()) : null);
    }

    static User encode(UserImage user) {
        return User.newBuilder()
                .setName(user.name())
                .addAllCredentials(encode(user.credentials()))
                .setAdmin(user.admin())
                .build();
    }

    static UserImage decode(User proto) {
        return new UserImage(proto.getName(), decode(proto.getCredentialsList()), proto.getAdmin());
    }

    private static List<ScramCredential> encode(Map<ScramMechanism, SaltedCredential> credentials) {
        return new TreeMap<>(credentials)
                .entrySet().stream()
                        .map(entry -> encode(entry.getKey(), entry.getValue()))
                        .toList();
    }

    private static ScramCredential encode(ScramMechanism mechanism, SaltedCredential credential) {
        return ScramCredential.newBuilder()
                .setMechanism(mechanism.type())
                .setIterations(credential.iterations())
                .setSalt(credential.salt())
                .setStoredKey(credential.storedKey())
                .setServerKey(credential.serverKey())
                .build();
    }

    private static Map<ScramMechanism, SaltedCredential> decode(List<ScramCredential> protos) {
        var credentials = new EnumMap<ScramMechanism, SaltedCredential>(ScramMechanism.class);
        for (var proto : protos) {
            credentials.put(
                    mechanism(proto.getMechanism()),
                    new SaltedCredential(
                            proto.getIterations(),
                            proto.getSalt(),
                            proto.getStoredKey(),
                            proto.getServerKey()));
        }
        return Map.copyOf(credentials);
    }

    private static ScramMechanism mechanism(int type) {
        return ScramMechanism.fromType((byte) type);
    }
}
