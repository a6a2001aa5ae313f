package io.moldau.broker.admin.resource;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.admin.model.PairSummary;
import io.moldau.broker.link.report.LinkProgress;
import io.moldau.broker.link.report.PairStatus;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkReport;
import io.moldau.proto.link.PairRole;
import java.util.List;
import org.junit.jupiter.api.Test;

class PairSummaryTest {
    private static final long START_MS = 1_000_000;

    /// Returns a link that had contact and a complete copy at [#START_MS].
    private static Link.Builder link(PairRole role, PairRole peerRole) {
        var link = Link.newBuilder().setName("dr").setReport(LinkReport.getDefaultInstance());
        link.getSettingsBuilder().setBootstrapServers("peer:9092");
        link.getCutBuilder().setTimeMs(START_MS);
        var pair = link.getPairBuilder().setSinceMs(1);
        pair.getOwnBuilder().setRole(role).setEpoch(4);
        pair.getPeerBuilder().setRole(peerRole).setEpoch(4);
        var report = pair.getContactBuilder().setTimeMs(START_MS).getReportBuilder().setEpoch(4);
        for (var kind : PairStatus.KINDS) {
            report.putAgeMs(kind, 0);
            pair.putCopiedMs(kind, START_MS);
        }
        return link;
    }

    private static PairSummary after(int seconds, Link.Builder link) {
        var progress = new LinkProgress(link.build(), List.of(), START_MS + seconds * 1000L);
        return PairSummary.of(new PairStatus(progress), "own:9092");
    }

    @Test
    void primarySeesTheCopyAgeWhileTheStandbyIsDown() {
        var summary = after(300, link(PairRole.PRIMARY, PairRole.STANDBY));

        assertThat(summary.copyAgeSeconds()).isEqualTo(300);
        assertThat(String.join(" ", summary.problems())).contains("no contact", "is stale");
        assertThat(summary.nextCommand()).isEqualTo("moldau link status dr -b peer:9092");
    }

    @Test
    void standbyIsAdvisedToPromoteOnlyWithoutContact() {
        var link = link(PairRole.STANDBY, PairRole.PRIMARY);

        assertThat(after(5, link).nextCommand()).isEqualTo("moldau link switchover dr -b own:9092");
        assertThat(after(60, link).nextCommand())
                .isEqualTo("moldau link promote dr --force -b own:9092");
    }

    @Test
    void oneOldKindMakesTheStandbyStale() {
        var link = link(PairRole.STANDBY, PairRole.PRIMARY);
        link.getPairBuilder().putCopiedMs("acls", START_MS - 600_000);

        assertThat(after(0, link).problems())
                .singleElement()
                .asString()
                .contains("of the acls for");
    }

    @Test
    void reportOfAnEarlierEpochSaysNothingOfTheCopy() {
        var link = link(PairRole.PRIMARY, PairRole.STANDBY);
        link.getPairBuilder().getOwnBuilder().setEpoch(6);

        var summary = after(0, link);

        assertThat(summary.copyAgeSeconds()).isNull();
        assertThat(summary.peerRole()).isNull();
        assertThat(summary.nextCommand()).isEqualTo("moldau link failback dr -b peer:9092");
    }

    @Test
    void failedSaveIsAProblem() {
        var link = link(PairRole.REJOINING, PairRole.PRIMARY);
        link.getSavedBuilder().addProblems("orders-0 on node 2: the disk is full");

        var summary = after(0, link);

        assertThat(summary.operation()).isEqualTo("failback");
        assertThat(summary.problems()).singleElement().asString().contains("the disk is full");
    }
}
