package io.moldau.broker.config.definition;

import static io.moldau.broker.config.definition.Setting.ofInt;
import static io.moldau.broker.config.definition.Setting.ofType;
import static io.moldau.broker.config.definition.Setting.withoutDefault;

import java.util.List;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;

/// Defines the settings for authorization, the audit log, policy plug-ins and the size of
/// DescribeTopicPartitions responses.
public final class AccessSettings {
    public static final Setting AUTHORIZER_CLASS_NAME =
            ofType(
                    "authorizer.class.name",
                    ConfigDef.Type.STRING,
                    "",
                    "The authorizer of all requests. The names of Kafka's own authorizers"
                            + " select the built-in one, which enforces the cluster's ACLs;"
                            + " any other name is loaded as a plug-in. If empty, every"
                            + " request is allowed.");
    public static final Setting SUPER_USERS =
            ofType(
                    "super.users",
                    ConfigDef.Type.STRING,
                    "",
                    "Principals that ACLs do not apply to, as User:NAME separated by"
                            + " semicolons.");
    public static final Setting ALLOW_EVERYONE_IF_NO_ACL_FOUND =
            ofType(
                    "allow.everyone.if.no.acl.found",
                    ConfigDef.Type.BOOLEAN,
                    false,
                    "Whether a resource without ACLs is open to all clients.");
    public static final Setting CLIENT_PROTECTION_REMOVE =
            ofType(
                    "client.protection.remove",
                    ConfigDef.Type.LIST,
                    "",
                    "The protection that this start gives up on purpose: authentication or"
                            + " encryption, each optionally with :LISTENER, authorizer,"
                            + " deny-by-default or anonymous-acls. A node that lacks protection"
                            + " that it or its cluster had does not start, and prints the value"
                            + " that it needs. Nor does it start if the value names protection"
                            + " that it has.");
    public static final Setting EARLY_START_LISTENERS =
            withoutDefault(
                    "early.start.listeners",
                    ConfigDef.Type.LIST,
                    "Listeners that an authorizer plug-in is asked to serve before it has"
                            + " loaded its data; the controller listeners if not set. The"
                            + " built-in authorizer loads its ACLs before any listener"
                            + " opens.");
    public static final Setting CREATE_TOPIC_POLICY_CLASS_NAME =
            withoutDefault(
                    "create.topic.policy.class.name",
                    ConfigDef.Type.CLASS,
                    "A CreateTopicPolicy plug-in that validates every new topic, including"
                            + " automatically created and internal topics.");
    public static final Setting ALTER_CONFIG_POLICY_CLASS_NAME =
            withoutDefault(
                    "alter.config.policy.class.name",
                    ConfigDef.Type.CLASS,
                    "An AlterConfigPolicy plug-in that validates every configuration change"
                            + " and the configuration of every new topic.");
    public static final Setting ACCESS_PLUGIN_TIMEOUT_MS =
            ofInt(
                            "access.plugin.timeout.ms",
                            10_000,
                            "The time limit for one call of an authorizer or policy"
                                    + " plug-in. The request is rejected when it is exceeded.")
                    .withValidator(Range.atLeast(1));
    public static final Setting AUDIT_LOG_FILE =
            ofType(
                    "audit.log.file",
                    ConfigDef.Type.STRING,
                    "",
                    "The file to which this node appends a JSON line for each change, denial and"
                            + " failed login. If empty, there is no audit log.");

    public static final Setting MAX_REQUEST_PARTITION_SIZE_LIMIT =
            ofInt(
                            "max.request.partition.size.limit",
                            2000,
                            "The maximum number of partitions in one"
                                    + " DescribeTopicPartitions response.")
                    .withValidator(Range.atLeast(1));

    public static final List<Setting> ALL =
            List.of(
                    AUTHORIZER_CLASS_NAME,
                    SUPER_USERS,
                    ALLOW_EVERYONE_IF_NO_ACL_FOUND,
                    CLIENT_PROTECTION_REMOVE,
                    EARLY_START_LISTENERS,
                    CREATE_TOPIC_POLICY_CLASS_NAME,
                    ALTER_CONFIG_POLICY_CLASS_NAME,
                    ACCESS_PLUGIN_TIMEOUT_MS,
                    AUDIT_LOG_FILE,
                    MAX_REQUEST_PARTITION_SIZE_LIMIT);

    private AccessSettings() {}
}
