package io.moldau.broker.group.consumer;

import io.moldau.metadata.PartitionId;
import java.util.Collection;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Validates the member id and epoch of offset commits and offset fetches.
public final class OffsetFencing {
    private final ConsumerMembers members;

    OffsetFencing(ConsumerMembers members) {
        this.members = members;
    }

    /// An older epoch is accepted if the member has owned every partition without interruption
    /// since that epoch: no other member can have committed in between (KIP-1251).
    ///
    /// @param memberEpoch negative for a client that assigns partitions manually
    public Errors validateCommit(
            String memberId, int memberEpoch, Collection<PartitionId> partitions) {
        if (memberEpoch < 0 && members.size() == 0) {
            return Errors.NONE;
        }
        var member = members.get(memberId);
        if (member == null) {
            return Errors.UNKNOWN_MEMBER_ID;
        }
        boolean isValid =
                memberEpoch == member.epoch
                        || (memberEpoch < member.epoch
                                && partitions.stream()
                                        .allMatch(partition ->
                                                member.ownsSince(partition, memberEpoch)));
        return isValid ? Errors.NONE : wrongEpoch(member);
    }

    public Errors validateFetch(@Nullable String memberId, int memberEpoch) {
        var member = memberId == null ? null : members.get(memberId);
        if (member == null) {
            return Errors.UNKNOWN_MEMBER_ID;
        }
        return memberEpoch == member.epoch ? Errors.NONE : wrongEpoch(member);
    }

    /// Whether the member exists and uses the consumer protocol.
    public boolean usesMemberEpochs(String memberId) {
        var member = members.get(memberId);
        return member != null && !member.isClassic();
    }

    private static Errors wrongEpoch(ConsumerMember member) {
        return member.isClassic() ? Errors.ILLEGAL_GENERATION : Errors.STALE_MEMBER_EPOCH;
    }
}
