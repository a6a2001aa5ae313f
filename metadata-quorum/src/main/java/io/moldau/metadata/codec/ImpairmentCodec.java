package io.moldau.metadata.codec;

import io.moldau.metadata.Impairment;
import io.moldau.metadata.Impairment.Cause;
import io.moldau.metadata.MetadataCommand.SetImpairments;
import io.moldau.metadata.PartitionId;
import io.moldau.proto.metadata.ImpairmentCause;
import io.moldau.proto.metadata.PartitionSet;
import java.util.List;
import java.util.Set;

/// Converts impairments to and from their protobuf messages.
public final class ImpairmentCodec {
    private ImpairmentCodec() {}

    static io.moldau.proto.metadata.SetImpairments encode(SetImpairments command) {
        return io.moldau.proto.metadata.SetImpairments.newBuilder()
                .setNodeId(command.nodeId())
                .setNodeEpoch(command.nodeEpoch())
                .addAllImpairments(encode(command.impairments()))
                .build();
    }

    static List<io.moldau.proto.metadata.Impairment> encode(List<Impairment> impairments) {
        return impairments.stream().map(ImpairmentCodec::encode).toList();
    }

    private static io.moldau.proto.metadata.Impairment encode(Impairment impairment) {
        var proto =
                io.moldau.proto.metadata.Impairment.newBuilder()
                        .setCause(
                                switch (impairment.cause()) {
                                    case METADATA_STALLED -> ImpairmentCause.METADATA_STALLED;
                                    case DISK_STALLED -> ImpairmentCause.DISK_STALLED;
                                    case DISK_LOW -> ImpairmentCause.DISK_LOW;
                                    case NODE_SLOW -> ImpairmentCause.NODE_SLOW;
                                    case DISK_SLOW -> ImpairmentCause.DISK_SLOW;
                                });
        ProtoValues.setIfPresent(impairment.directory(), proto::setDirectory);
        if (impairment.partitions() != null) {
            proto.setPartitions(encode(impairment.partitions()));
        }
        return proto.build();
    }

    public static PartitionSet encode(Set<PartitionId> partitions) {
        return PartitionSet.newBuilder().addAllTopics(ProtoValues.byTopic(partitions)).build();
    }

    static SetImpairments decode(io.moldau.proto.metadata.SetImpairments proto) {
        return new SetImpairments(
                proto.getNodeId(), proto.getNodeEpoch(), decode(proto.getImpairmentsList()));
    }

    static List<Impairment> decode(List<io.moldau.proto.metadata.Impairment> protos) {
        return protos.stream().map(ImpairmentCodec::decode).toList();
    }

    private static Impairment decode(io.moldau.proto.metadata.Impairment proto) {
        return new Impairment(
                switch (proto.getCause()) {
                    case METADATA_STALLED -> Cause.METADATA_STALLED;
                    case DISK_STALLED -> Cause.DISK_STALLED;
                    case DISK_LOW -> Cause.DISK_LOW;
                    case NODE_SLOW -> Cause.NODE_SLOW;
                    case DISK_SLOW -> Cause.DISK_SLOW;
                    case UNRECOGNIZED -> throw ProtoValues.unknown("impairment");
                },
                proto.hasDirectory() ? proto.getDirectory() : null,
                proto.hasPartitions() ? decode(proto.getPartitions()) : null);
    }

    public static Set<PartitionId> decode(PartitionSet proto) {
        return PartitionId.copyOf(ProtoValues.partitions(proto.getTopicsList()));
    }
}
