package io.moldau.quorum.divergence;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.codec.StateChecksum;
import io.moldau.proto.divergence.ChecksumResponse;
import io.moldau.proto.divergence.CompareRequest;
import io.moldau.quorum.durability.CommittedEntries.Conflict;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DivergenceVerdictsTest implements LocalMember {
    private final List<String> failures = new ArrayList<>();

    @Test
    void aRecoveredNodeIgnoresTheChecksumsOfItsFormerCluster() {
        var former = List.of("1@old", "2@b", "3@c", "4@d", "5@e");
        var request = CompareRequest.newBuilder().addAllVoters(former);
        former.stream().skip(1).forEach(member -> request.addChecksums(checksum(member, 1)));
        request.addChecksums(checksum("1@new", 2));
        var verdicts = new DivergenceVerdicts(this);

        verdicts.onChecksums(request.build(), view().orElseThrow());

        assertThat(failures).isEmpty();
        assertThat(verdicts.problem()).isEmpty();
    }

    private static ChecksumResponse.Builder checksum(String member, int value) {
        return ChecksumResponse.newBuilder().setMember(member).putParts("topics", value);
    }

    @Override
    public Optional<View> view() {
        return Optional.of(new View("1@new", "1@new", Set.of("1@new"), Set.of("1@new"), 9, 2));
    }

    @Override
    public boolean leadsOthers() {
        return false;
    }

    @Override
    public Optional<Conflict> conflict() {
        return Optional.empty();
    }

    @Override
    public Optional<StateChecksum> checksumAt(long index, long waitMs) {
        return Optional.empty();
    }

    @Override
    public void fail(String reason) {
        failures.add(reason);
    }
}
