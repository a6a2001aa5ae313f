package io.moldau.broker.config.definition;

import static io.moldau.broker.config.definition.Setting.ofInt;
import static io.moldau.broker.config.definition.Setting.ofLong;

import java.util.List;
import org.apache.kafka.common.config.ConfigDef.Range;

/// Defines the limits on the size of requests and on the state that clients can create. Kafka has
/// none of these settings.
public final class LimitSettings {
    public static final Setting MAX_REQUEST_ENTRIES =
            ofInt(
                            "max.request.entries",
                            120_000,
                            "The maximum number of array elements and tagged fields in one"
                                    + " request, including nested ones.")
                    .withValidator(Range.atLeast(1000));
    public static final Setting MAX_REQUEST_KEYED_ENTRIES =
            ofInt(
                            "max.request.keyed.entries",
                            12_000,
                            "The maximum number of elements in the long lists of one"
                                    + " request that are indexed by key, such as the topics of"
                                    + " Produce and CreateTopics.")
                    .withValidator(Range.atLeast(1000));
    public static final Setting MAX_REQUEST_FIELD_BYTES =
            ofInt(
                            "max.request.field.bytes",
                            32 << 20,
                            "The maximum total size of the strings and byte arrays in one"
                                    + " request, excluding records.")
                    .withValidator(Range.atLeast(1 << 20));
    public static final Setting MAX_REQUEST_RESOURCES =
            ofInt(
                            "max.request.resources",
                            10_000,
                            "The maximum number of ACLs, users, quotas or"
                                    + " configuration resources that one request may change.")
                    .withValidator(Range.atLeast(1))
                    .clusterWide();
    public static final Setting MAX_REQUEST_TOPICS =
            ofInt(
                            "max.request.topics",
                            2_500,
                            "The maximum number of topics that one request may create, delete or add partitions to.")
                    .withValidator(Range.atLeast(1))
                    .clusterWide();
    public static final Setting AUTO_CREATE_TOPICS_MAX_IN_FLIGHT =
            ofInt(
                            "auto.create.topics.max.in.flight",
                            500,
                            "The maximum number of topics that one node auto-creates"
                                    + " concurrently; further topics are created when clients"
                                    + " request them again.")
                    .withValidator(Range.atLeast(1))
                    .clusterWide();
    public static final Setting MAX_TOPICS =
            stateLimit(
                    "max.topics",
                    100_000,
                    "The maximum number of topics in the cluster, without the internal ones.");
    public static final Setting MAX_PARTITIONS =
            stateLimit(
                    "max.partitions", 500_000, "The maximum number of partitions in the cluster.");
    public static final Setting MAX_GROUPS =
            stateLimit(
                    "max.groups",
                    10_000_000,
                    "The maximum number of groups in the cluster, including those"
                            + " that only have committed offsets.");
    public static final Setting MAX_GROUP_MEMBERS_PER_NODE =
            stateLimit(
                    "max.group.members.per.node",
                    200_000,
                    "The maximum total number of members in the groups that one"
                            + " node coordinates.");
    public static final Setting MAX_GROUP_MEMBER_BYTES_PER_NODE =
            ofLong(
                            "max.group.member.bytes.per.node",
                            -1,
                            "The maximum total size of the metadata and assignments of the"
                                    + " group members that one node coordinates and, separately,"
                                    + " of the topologies of all streams groups; -1 means a"
                                    + " sixteenth of the heap for the members, with 1 KB added to each, and leaves"
                                    + " the topologies to max.metadata.bytes.per.node.")
                    .withValidator(Range.atLeast(-1))
                    .clusterWide();
    public static final Setting MAX_METADATA_BYTES_PER_NODE =
            ofLong(
                            "max.metadata.bytes.per.node",
                            -1,
                            "The heap that a node has for the cluster's topics, groups, offsets and other"
                                    + " metadata, and for its replicas; -1 means a quarter of the heap. New state is"
                                    + " rejected if any node would exceed its limit.")
                    .withValidator(Range.atLeast(-1))
                    .clusterWide();

    public static final Setting MAX_PRODUCER_STATE_BYTES_PER_NODE =
            ofLong(
                            "max.producer.state.bytes.per.node",
                            -1,
                            "The heap that a node has for the producer state of its replicas; -1"
                                    + " means an eighth of the heap. Beyond it, their leaders reject new producer ids.")
                    .withValidator(Range.atLeast(-1))
                    .clusterWide();

    public static final Setting MAX_COMMITTED_OFFSETS =
            stateLimit(
                    "max.committed.offsets",
                    10_000_000,
                    "The maximum number of committed offsets in the cluster,"
                            + " counting one for each group and partition.");
    public static final Setting MAX_TRANSACTIONAL_IDS =
            stateLimit(
                    "max.transactional.ids",
                    10_000_000,
                    "The maximum number of transactional ids in the cluster.");
    public static final Setting MAX_ACLS =
            stateLimit("max.acls", 500_000, "The maximum number of ACLs in the cluster.");
    public static final Setting MAX_SCHEMA_VERSIONS =
            stateLimit(
                    "max.schema.versions",
                    1_000_000,
                    "The maximum number of versions in the schema registry, including those that are soft deleted.");
    public static final Setting MAX_SCRAM_USERS =
            stateLimit(
                    "max.scram.users",
                    100_000,
                    "The maximum number of users with SCRAM credentials in the" + " cluster.");
    public static final Setting MAX_DELEGATION_TOKENS =
            stateLimit(
                    "max.delegation.tokens",
                    100_000,
                    "The maximum number of delegation tokens in the cluster.");
    public static final Setting MAX_QUOTA_ENTITIES =
            stateLimit(
                    "max.quota.entities",
                    100_000,
                    "The maximum number of users, client ids and addresses with"
                            + " quotas in the cluster.");
    public static final Setting MAX_CONFIG_RESOURCES =
            stateLimit(
                    "max.config.resources",
                    100_000,
                    "The maximum number of groups and client metrics subscriptions"
                            + " with a configuration in the cluster.");
    public static final Setting FETCH_SESSION_PARTITIONS =
            ofInt(
                            "max.incremental.fetch.session.cache.partitions",
                            1_000_000,
                            "The maximum number of partitions in all fetch sessions of one"
                                    + " node. Clients that get no session send full fetch"
                                    + " requests.")
                    .withValidator(Range.atLeast(0));

    public static final List<Setting> ALL =
            List.of(
                    MAX_REQUEST_ENTRIES,
                    MAX_REQUEST_KEYED_ENTRIES,
                    MAX_REQUEST_FIELD_BYTES,
                    MAX_REQUEST_RESOURCES,
                    MAX_REQUEST_TOPICS,
                    AUTO_CREATE_TOPICS_MAX_IN_FLIGHT,
                    ofInt(
                                    "max.decompressed.batch.bytes",
                                    100 << 20,
                                    "The maximum size of the records of one compressed batch after"
                                            + " decompression; max.message.bytes applies instead if it"
                                            + " is larger.")
                            .withValidator(Range.atLeast(1))
                            .clusterWide(),
                    MAX_TOPICS,
                    MAX_PARTITIONS,
                    MAX_GROUPS,
                    MAX_GROUP_MEMBERS_PER_NODE,
                    MAX_GROUP_MEMBER_BYTES_PER_NODE,
                    MAX_METADATA_BYTES_PER_NODE,
                    MAX_PRODUCER_STATE_BYTES_PER_NODE,
                    MAX_COMMITTED_OFFSETS,
                    MAX_TRANSACTIONAL_IDS,
                    ofInt(
                                    "max.producer.ids.per.partition",
                                    1_000_000,
                                    "The maximum number of producer ids whose state one partition"
                                            + " keeps.")
                            .withValidator(Range.atLeast(1))
                            .clusterWide(),
                    MAX_ACLS,
                    MAX_SCHEMA_VERSIONS,
                    MAX_SCRAM_USERS,
                    MAX_DELEGATION_TOKENS,
                    MAX_QUOTA_ENTITIES,
                    MAX_CONFIG_RESOURCES,
                    FETCH_SESSION_PARTITIONS);

    private LimitSettings() {}

    private static Setting stateLimit(String name, int defaultValue, String documentation) {
        return ofInt(name, defaultValue, documentation)
                .withValidator(Range.atLeast(0))
                .clusterWide();
    }
}
