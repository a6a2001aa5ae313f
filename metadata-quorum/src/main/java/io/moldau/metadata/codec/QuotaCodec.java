package io.moldau.metadata.codec;

import com.google.protobuf.ByteString;
import io.moldau.metadata.MetadataCommand.AlterQuotas;
import io.moldau.metadata.MetadataCommand.QuotaChange;
import io.moldau.metadata.QuotaEntity;
import io.moldau.metadata.QuotaKey;
import io.moldau.proto.metadata.Quota;
import io.moldau.proto.metadata.Quotas;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// Converts quotas to and from their protobuf messages.
final class QuotaCodec {
    private QuotaCodec() {}

    static io.moldau.proto.metadata.AlterQuotas encode(AlterQuotas alter) {
        var proto =
                io.moldau.proto.metadata.AlterQuotas.newBuilder().setEntity(encode(alter.entity()));
        for (var change : alter.changes()) {
            var protoChange = proto.addChangesBuilder().setKey(change.key().toString());
            ProtoValues.setIfPresent(change.value(), protoChange::setValue);
        }
        return proto.build();
    }

    static AlterQuotas decode(io.moldau.proto.metadata.AlterQuotas proto) {
        return new AlterQuotas(
                decode(proto.getEntity()),
                proto.getChangesList().stream()
                        .map(protoChange ->
                                new QuotaChange(
                                        key(protoChange),
                                        protoChange.hasValue() ? protoChange.getValue() : null))
                        .toList());
    }

    /// Sorts the result, so that equal quotas are encoded as equal bytes.
    static List<Quotas> encode(Map<QuotaEntity, ? extends Map<QuotaKey, Double>> quotas) {
        var all = new ArrayList<Quotas>(quotas.size());
        quotas.forEach((entity, values) -> {
            var proto = Quotas.newBuilder().setEntity(encode(entity));
            new EnumMap<>(values)
                    .forEach((key, value) ->
                            proto.addValuesBuilder().setKey(key.toString()).setValue(value));
            all.add(proto.build());
        });
        all.sort(
                Comparator.comparing(
                        entry -> entry.getEntity().toByteString(),
                        ByteString.unsignedLexicographicalComparator()));
        return all;
    }

    static PMap<QuotaKey, Double> values(Quotas proto) {
        PMap<QuotaKey, Double> values = HashTreePMap.empty();
        for (var quota : proto.getValuesList()) {
            values = values.plus(key(quota), quota.getValue());
        }
        return values;
    }

    private static QuotaKey key(Quota proto) {
        return QuotaKey.forName(proto.getKey())
                .orElseThrow(() -> ProtoValues.unknown("quota " + proto.getKey()));
    }

    private static io.moldau.proto.metadata.QuotaEntity encode(QuotaEntity entity) {
        var proto = io.moldau.proto.metadata.QuotaEntity.newBuilder();
        if (entity.user() != null) {
            proto.setUser(encode(entity.user()));
        }
        if (entity.clientId() != null) {
            proto.setClientId(encode(entity.clientId()));
        }
        if (entity.ip() != null) {
            proto.setIp(encode(entity.ip()));
        }
        return proto.build();
    }

    static QuotaEntity decode(io.moldau.proto.metadata.QuotaEntity proto) {
        return new QuotaEntity(
                proto.hasUser() ? decode(proto.getUser()) : null,
                proto.hasClientId() ? decode(proto.getClientId()) : null,
                proto.hasIp() ? decode(proto.getIp()) : null);
    }

    private static io.moldau.proto.metadata.QuotaEntity.Name encode(QuotaEntity.Name name) {
        var proto = io.moldau.proto.metadata.QuotaEntity.Name.newBuilder();
        ProtoValues.setIfPresent(name.value(), proto::setValue);
        return proto.build();
    }

    private static QuotaEntity.Name decode(io.moldau.proto.metadata.QuotaEntity.Name proto) {
        return proto.hasValue() ? new QuotaEntity.Name(proto.getValue()) : QuotaEntity.Name.DEFAULT;
    }
}
