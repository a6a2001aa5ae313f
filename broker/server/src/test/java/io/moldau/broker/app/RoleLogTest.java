package io.moldau.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.link.peer.RoleLog;
import io.moldau.metadata.link.Links;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.PairRole;
import org.junit.jupiter.api.Test;

class RoleLogTest {
    private static Links linksIn(PairRole role, long epoch) {
        var link = Link.newBuilder().setName("dr");
        link.getPairBuilder().getOwnBuilder().setRole(role).setEpoch(epoch);
        return Links.EMPTY.with(link.build());
    }

    @Test
    void fencingIsLoggedOnceWithTheRolesAndTheEpoch() {
        var fenced = linksIn(PairRole.FENCED, 2);

        var lines =
                CapturedLog.linesWith(
                        "role in its pair",
                        () -> {
                            RoleLog.onChanged(linksIn(PairRole.PRIMARY, 0), fenced);
                            RoleLog.onChanged(fenced, linksIn(PairRole.FENCED, 2));
                        });

        assertThat(lines)
                .singleElement()
                .asString()
                .contains("WARN", "previousRole=PRIMARY", "role=FENCED", "pairEpoch=2");
    }
}
