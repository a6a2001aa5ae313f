package io.moldau.metadata.codec;

import io.moldau.metadata.QuotaEntity;
import io.moldau.metadata.QuotaKey;
import io.moldau.metadata.UserImage;
import io.moldau.proto.metadata.Acl;
import io.moldau.proto.metadata.Quotas;
import io.moldau.proto.metadata.User;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclBinding;
import org.jspecify.annotations.NullMarked;

/// Converts ACLs, users and quotas for the other cluster of a pair, in the format of a snapshot.
@NullMarked
public final class AccessCodec {
    private AccessCodec() {}

    public static Acl encode(AclBinding acl) {
        return AclCodec.encode(acl);
    }

    public static User encode(UserImage user) {
        return UserCodec.encode(user);
    }

    /// The result is sorted.
    public static List<Quotas> encode(Map<QuotaEntity, ? extends Map<QuotaKey, Double>> quotas) {
        return QuotaCodec.encode(quotas);
    }

    public static AclBinding decode(Acl acl) {
        return AclCodec.decode(acl);
    }

    public static UserImage decode(User user) {
        return UserCodec.decode(user);
    }

    public static Map<QuotaEntity, Map<QuotaKey, Double>> decode(List<Quotas> quotas) {
        var decoded = new HashMap<QuotaEntity, Map<QuotaKey, Double>>();
        quotas.forEach(
                each -> decoded.put(QuotaCodec.decode(each.getEntity()), QuotaCodec.values(each)));
        return decoded;
    }
}
