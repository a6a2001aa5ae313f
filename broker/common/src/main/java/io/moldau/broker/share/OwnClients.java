package io.moldau.broker.share;

/// The client ids of Moldau's commands and cluster links. DescribeShareGroupOffsets gives them the
/// start offset of a partition that never had a record, which Kafka omits.
///
/// Without it, a group would start at the end of a promoted topic and skip its first records, and
/// `consume --share` could not tell that its group has started. Released versions have these ids
/// too.
public final class OwnClients {
    public static final String COMMAND = "moldau-cli";
    public static final String LINK_PREFIX = "moldau-link-";

    private OwnClients() {}

    public static boolean includes(String clientId) {
        return clientId.equals(COMMAND) || clientId.startsWith(LINK_PREFIX);
    }
}
