package io.moldau.broker.admin.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.moldau.broker.admin.json.TsvFormat;
import io.moldau.broker.admin.model.AccessModel.Denial;
import io.moldau.broker.admin.model.Finding;
import io.moldau.broker.admin.model.GroupModel.GroupOffset;
import io.moldau.broker.admin.model.GroupModel.OffsetExpiry;
import io.moldau.broker.admin.model.GroupModel.OffsetSnapshot;
import io.moldau.broker.admin.model.GroupModel.PartitionOffset;
import io.moldau.broker.admin.model.GroupModel.Rebalance;
import io.moldau.broker.admin.model.GroupModel.RebalanceCause;
import io.moldau.broker.admin.model.GroupModel.ShareProgress;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

/// The expected pages have the released columns, with `|` for a tab.
class PageFormatsTest {
    private static <T> void assertPage(TsvFormat<T> format, List<T> records, String... lines) {
        var page = assertWritten(format, records, lines);
        assertThat(format.read(page.lines().toList())).isEqualTo(records);
    }

    private static <T> String assertWritten(TsvFormat<T> format, List<T> records, String... lines) {
        var page = String.join("\n", lines).replace('|', '\t') + "\n";
        assertThat(format.write(1, records)).isEqualTo(page);
        return page;
    }

    @Test
    void aRebalanceHasALineForEachCause() {
        var timeout = new RebalanceCause("timed_out", "m", "c", "no heartbeat", "wait");
        var other = new RebalanceCause("other", "", "", "unknown", "");

        assertWritten(
                PageFormats.rebalances(true),
                List.of(
                        new Rebalance(
                                1,
                                50,
                                2,
                                3,
                                40,
                                2,
                                List.of("a-0", "a-1"),
                                List.of(timeout, other),
                                0),
                        new Rebalance(1, 60, 3, 3, 0, 0, List.of(), List.of(other), 7)),
                "node|atMs|epoch|members|stoodStillMs|movedCount|moved|moreCauses|kind|member|client|why|advice",
                "1|50|2|3|40|2|a-0 a-1|0|silent|m|c|no heartbeat|wait",
                "1|50|2|3|40|2|a-0 a-1|0|other|||unknown|",
                "1|60|3|3|0|0||7|other|||unknown|");
    }

    @Test
    void aDenialHasConstantsInUpperCase() {
        assertPage(
                PageFormats.denials(true),
                List.of(
                        new Denial(
                                1,
                                5,
                                2,
                                "User:a",
                                "::1",
                                "",
                                "Fetch",
                                AclOperation.READ,
                                ResourceType.TOPIC,
                                "t",
                                "no ACL")),
                "node|lastAtMs|times|principal|host|clientId|request|operation|resource|name|why",
                "1|5|2|User:a|::1||Fetch|READ|TOPIC|t|no ACL");
    }

    @Test
    void aSharePartitionIncludesItsProgress() {
        var progress = new ShareProgress(3, 4, 5, 6, "acquired", 7, "m", 8, null);

        assertPage(
                PageFormats.SHARE_PARTITIONS,
                List.of(new GroupOffset("t", 0, 10, null, 2L, null, null, progress, null)),
                "topic|partition|startOffset|lag|acquired|awaitingRedelivery|awaitingDeadLetter|stalledMs|oldestState|oldestDeliveryCount|oldestMember|oldestRemainingMs|deadLetterError",
                "t|0|10|2|3|4|5|6|acquired|7|m|8|");
    }

    @Test
    void aRecordWithoutANodeGetsThatOfThePage() {
        assertPage(
                PageFormats.OFFSET_HISTORY,
                List.of(new OffsetSnapshot(9, List.of(new PartitionOffset("t", 0, 4)))),
                "node|atMs|topic|partition|offset",
                "1|9|t|0|4");
        assertPage(
                PageFormats.expiringOffsets(true),
                List.of(new OffsetExpiry("g", 2, 30)),
                "node|offsets|leftMs|group",
                "1|2|30|g");
    }

    @Test
    void readsAPageWithMissingAndUnknownColumns() {
        var page = "status|check|message|color\nok|disks|fine|red";

        assertThat(PageFormats.CHECKS.read(page.replace('|', '\t').lines().toList()))
                .extracting(Finding::check, Finding::status, Finding::node, Finding::message)
                .containsExactly(tuple("disks", Finding.Status.OK, null, "fine"));
    }
}
