package io.moldau.broker.admin.route;

import io.moldau.broker.admin.json.TsvFormat;
import io.moldau.broker.admin.model.AccessModel.Denial;
import io.moldau.broker.admin.model.ClusterModel.Client;
import io.moldau.broker.admin.model.ClusterModel.ClientUsage;
import io.moldau.broker.admin.model.ClusterModel.Problem;
import io.moldau.broker.admin.model.Finding;
import io.moldau.broker.admin.model.GroupModel.GroupOffset;
import io.moldau.broker.admin.model.GroupModel.OffsetExpiry;
import io.moldau.broker.admin.model.GroupModel.OffsetSnapshot;
import io.moldau.broker.admin.model.GroupModel.Rebalance;
import io.moldau.broker.admin.model.GroupModel.RebalanceCause;
import io.moldau.broker.admin.model.NodeFindings;
import io.moldau.broker.admin.model.TopicModel.TopicSegment;
import java.util.Map;

/// The columns of the diagnostic pages, which are a public interface. A parameter `legacy` selects
/// the column names of a page's alias, which the commands of 0.5.0 read.
public final class PageFormats {
    /// In the response to a client that is not authenticated, the id of the node whose Kafka
    /// listeners also serve the page.
    public static final String NODE_HEADER = "X-Moldau-Node";

    /// Kafka listeners serve this page even without an admin endpoint or an authorizer, because
    /// `moldau cluster health` needs neither.
    public static final String PROBLEMS_PATH = "/problems";

    /// Like [#PROBLEMS_PATH], for `moldau cluster check`.
    public static final String CHECKS_PATH = "/checks";

    /// One node's part of [#CHECKS_PATH].
    public static final String NODE_CHECKS_PATH = "/checks/node";

    public static final String CLIENT_USAGE_PATH = "/client-usage";

    public static final TsvFormat<Problem> PROBLEMS =
            new TsvFormat<>(
                    Problem.class, "severity kind node topic group partitions message", Map.of());
    public static final TsvFormat<Finding> CHECKS =
            new TsvFormat<>(Finding.class, "status check node message remedy", Map.of());
    public static final TsvFormat<NodeFindings> NODE_CHECKS =
            new TsvFormat<>(
                    NodeFindings.class,
                    "machine nowMs status check message remedy syncMs",
                    Map.of());
    public static final TsvFormat<Client> CLIENTS =
            new TsvFormat<>(
                    Client.class,
                    "node connection listener address principal clientId library version requests receivedBytes sentBytes clientMetrics throttleTimeMs",
                    Map.of());
    public static final TsvFormat<ClientUsage> CLIENT_USAGE =
            new TsvFormat<>(
                    ClientUsage.class,
                    "node clientId principal host connections requestsPerSecond threadPercent sharePercent memoryBytes",
                    Map.of());
    public static final TsvFormat<TopicSegment> SEGMENTS =
            new TsvFormat<>(
                    TopicSegment.class,
                    "node partition role=leader baseOffset endOffset sizeBytes firstTimestampMs lastTimestampMs ageMs active next dueMs reason tier",
                    Map.of("role", Map.of("true", "leader", "false", "follower")));
    public static final TsvFormat<OffsetSnapshot> OFFSET_HISTORY =
            new TsvFormat<>(OffsetSnapshot.class, "node atMs topic partition offset", Map.of());
    public static final TsvFormat<GroupOffset> SHARE_PARTITIONS =
            new TsvFormat<>(
                    GroupOffset.class,
                    "topic partition startOffset=offset lag=lagRecords acquired awaitingRedelivery awaitingDeadLetter stalledMs oldestState oldestDeliveryCount oldestMember oldestRemainingMs deadLetterError",
                    Map.of());

    private PageFormats() {}

    public static TsvFormat<Denial> denials(boolean legacy) {
        var header =
                legacy
                        ? "node lastAtMs times=count principal host clientId request operation resource=resourceType name=resourceName why=reason"
                        : "node lastAtMs count principal host clientId request operation resource=resourceType name=resourceName reason";
        return new TsvFormat<>(Denial.class, header, Map.of());
    }

    public static TsvFormat<Rebalance> rebalances(boolean legacy) {
        var header =
                legacy
                        ? "node atMs epoch members stoodStillMs=pausedMs movedCount moved moreCauses kind=type member client why=reason advice"
                        : "node atMs epoch members pausedMs movedCount moved moreCauses kind=type member client reason advice";
        return new TsvFormat<>(
                Rebalance.class, header, Map.of("kind", RebalanceCause.KINDS_BY_TYPE));
    }

    public static TsvFormat<OffsetExpiry> expiringOffsets(boolean legacy) {
        var header =
                legacy ? "node offsets leftMs=expiresInMs group" : "node offsets expiresInMs group";
        return new TsvFormat<>(OffsetExpiry.class, header, Map.of());
    }
}
