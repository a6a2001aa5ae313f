package io.moldau.chaos.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Where Moldau's answers differ from Kafka's on purpose, and why. The same list is for people in
/// `docs/differences.md`.
///
/// A difference without an entry here is a fault.
final class IntendedDifferences {
    private static final String HEAD =
            """
            # Differences from Apache Kafka

            Written by the tests out of `IntendedDifferences`; change it there.

            Every build asks a real Apache Kafka 4.3.1 and Moldau the same things, drawn at random, and compares
            their answers field by field, but for ids and times. What follows differs on purpose; any other
            difference is a fault.
            What is not served yet is in the README, under *How it compares*.

            | difference | answers to |
            |---|---|
            """;

    private static final String ANY = ".*";
    private static final String ERROR = ".*error_code";
    private static final String NUMBER = "-?\\d+";
    private static final String NODE = "[1-9]";
    private static final String TIME = NUMBER + "|\\(a time\\)";
    private static final String MEMBER = "\\(id of .*";
    private static final String NOTHING = "\\(nothing\\)";
    private static final String SOMETHING = "\\(there\\).*";
    private static final String SENTENCE = "\\(a sentence\\)";
    private static final String EMPTY = "null|\\[\\]";
    private static final String KAFKA_4_4_SETTING =
            ".*configs\\[(errors\\.deadletterqueue|max\\.decompressed|remote\\.copy\\.lag)[^]]*\\]";

    /// Of a group that has no members; older versions do not tell the state.
    private static final String EMPTY_GROUP =
            "\\(there\\)((?!group_state=).)*|\\(there\\).*group_state=Empty.*";

    /// @param reason a sentence for users
    private record Group(String reason, List<Rule> rules) {
        Group rule(String api, String field, String expected, String actual) {
            return rule(api, "", field, expected, actual);
        }

        /// @param asked what the request has in it
        Group rule(String api, String asked, String field, String expected, String actual) {
            rules.add(
                    new Rule(
                            pattern(api),
                            pattern(asked),
                            pattern(field),
                            pattern(expected),
                            pattern(actual),
                            false));
            return this;
        }

        /// What follows upon the last rule's difference differs too, and is not compared.
        Group parting() {
            rules.add(rules.removeLast().asParting());
            return this;
        }

        private static Pattern pattern(String text) {
            return Pattern.compile(text, Pattern.DOTALL);
        }
    }

    private record Rule(
            Pattern api,
            Pattern asked,
            Pattern field,
            Pattern expected,
            Pattern actual,
            boolean isParting) {
        Rule asParting() {
            return new Rule(api, asked, field, expected, actual, true);
        }

        boolean covers(Difference difference) {
            return api.matcher(difference.key().name).matches()
                    && field.matcher(difference.field()).matches()
                    && expected.matcher(difference.expected()).matches()
                    && actual.matcher(difference.actual()).matches()
                    && asked.matcher(difference.asked().toString()).find();
        }
    }

    private static final List<Group> ALL =
            List.of(
                    because("Moldau says what is wrong where Kafka says nothing.")
                            .rule(
                                    "AlterPartitionReassignments|CreatePartitions|CreateTopics"
                                            + "|DescribeConfigs|DescribeGroups|DescribeProducers|ElectLeaders"
                                            + "|Produce|RemoveRaftVoter",
                                    ".*error_message",
                                    "null|",
                                    SENTENCE),
                    because(
                                    "Where Kafka fails with UNKNOWN_SERVER_ERROR, Moldau does what was"
                                            + " asked or names the mistake.")
                            .rule(
                                    ANY,
                                    ERROR,
                                    "UNKNOWN_SERVER_ERROR",
                                    "(?!UNKNOWN_SERVER_ERROR|NONE).*")
                            .rule(ANY, ERROR, "UNKNOWN_SERVER_ERROR", "NONE")
                            .parting()
                            .rule(
                                    "DescribeTopicPartitions",
                                    "topics\\[\\]\\.name=",
                                    "next_cursor.*",
                                    ANY,
                                    ANY),
                    because("Of several mistakes in one request another one may be told.")
                            .rule(
                                    "OffsetCommit",
                                    ERROR,
                                    "GROUP_ID_NOT_FOUND|ILLEGAL_GENERATION|NOT_COORDINATOR"
                                            + "|REBALANCE_IN_PROGRESS|UNKNOWN_MEMBER_ID",
                                    "OFFSET_METADATA_TOO_LARGE|UNKNOWN_TOPIC_.*")
                            .rule("OffsetCommit", ERROR, "UNKNOWN_TOPIC_.*", "NOT_COORDINATOR")
                            .rule(
                                    "JoinGroup",
                                    ERROR,
                                    "UNKNOWN_MEMBER_ID",
                                    "INCONSISTENT_GROUP_PROTOCOL")
                            .rule(
                                    "AlterConfigs|IncrementalAlterConfigs",
                                    ERROR,
                                    "INVALID_(CONFIG|REQUEST)",
                                    "UNKNOWN_TOPIC_OR_PARTITION|INVALID_.*")
                            .rule("DeleteTopics", ERROR, "INVALID_REQUEST", "UNKNOWN_TOPIC_.*")
                            .rule(
                                    "Fetch|ListOffsets|OffsetForLeaderEpoch|Produce",
                                    ERROR,
                                    "(FENCED|UNKNOWN)_LEADER_EPOCH|UNSUPPORTED_COMPRESSION_TYPE",
                                    "NOT_LEADER_OR_FOLLOWER")
                            .rule(
                                    "CreateTopics",
                                    ERROR,
                                    "INVALID_REPLICATION_FACTOR|TOPIC_ALREADY_EXISTS"
                                            + "|INVALID_TOPIC_EXCEPTION",
                                    "INVALID_(PARTITIONS|CONFIG|REPLICA_ASSIGNMENT)"),
                    because("What a request names twice is answered twice.")
                            .rule(
                                    "DeleteRecords|ElectLeaders|ListOffsets|OffsetCommit"
                                            + "|OffsetDelete",
                                    ".*#2\\]",
                                    NOTHING + "|" + SOMETHING,
                                    NOTHING + "|" + SOMETHING),
                    because(
                                    "Who asks the wrong node for offsets is told so for each partition too.")
                            .rule("OffsetFetch", "topics\\[.*", NOTHING, SOMETHING),
                    because("A reader beyond the log's ends is told where it begins.")
                            .rule("Fetch", ".*log_start_offset", "-1", "\\d+"),
                    because("A value that is not there is an empty one or none at all.")
                            .rule("Fetch", ".*aborted_transactions", EMPTY, EMPTY)
                            .rule("JoinGroup", "protocol_name", "null", ""),
                    because("A follower sends whoever reads beyond what it knows to the leader.")
                            .rule(
                                    "Fetch",
                                    ERROR,
                                    "OFFSET_OUT_OF_RANGE",
                                    "NOT_LEADER_OR_FOLLOWER|OFFSET_NOT_AVAILABLE")
                            .rule("Fetch", ".*(high_watermark|stable_offset)", "-1", NUMBER)
                            .rule("Fetch", ".*current_leader\\..*", NOTHING, NUMBER)
                            .rule("Fetch", "node_endpoints\\[.*", NOTHING, SOMETHING),
                    because("The record with the latest time is one that was not deleted.")
                            .rule(
                                    "ListOffsets",
                                    "timestamp=-3",
                                    ".*(timestamp|offset|leader_epoch)",
                                    ANY,
                                    ANY),
                    because(
                                    "A group of which nothing is left is gone at once; in Kafka it stays"
                                            + " for some minutes.")
                            .rule("DescribeGroups", ERROR, "NONE", "GROUP_ID_NOT_FOUND")
                            .rule("DescribeGroups", ".*group_state", "Empty", "Dead")
                            .rule("DescribeGroups", ".*operations", NUMBER, "-2147483648")
                            .rule(
                                    "OffsetCommit",
                                    ERROR,
                                    "UNKNOWN_MEMBER_ID",
                                    "(ILLEGAL_GENERATION|GROUP_ID_NOT_FOUND)")
                            .rule("ListGroups", "groups\\[.*", EMPTY_GROUP, NOTHING)
                            .rule("DeleteGroups|OffsetDelete", ERROR, "NONE", "GROUP_ID_NOT_FOUND")
                            .rule("OffsetDelete", "topics\\[.*", SOMETHING, NOTHING),
                    because("Any member may lead a group after its leader has left.")
                            .rule("JoinGroup", "leader", MEMBER, MEMBER)
                            .parting()
                            .rule(
                                    "JoinGroup",
                                    "members\\[.*",
                                    NOTHING + "|" + SOMETHING,
                                    NOTHING + "|" + SOMETHING)
                            .parting(),
                    because(
                                    "A member is described with the client that joined last under its name; in Kafka the first.")
                            .rule("DescribeGroups", ".*members.*client_id", ".+", ".+"),
                    because("While a group rebalances, its members have no partitions.")
                            .rule("DescribeGroups", ".*member_assignment", "[0-9a-f]+", ""),
                    because("Committed offsets are not records of `__consumer_offsets`.")
                            .rule(
                                    "DescribeLogDirs",
                                    ".*__consumer_offsets.*partition_size",
                                    NUMBER,
                                    "0"),
                    because(
                                    "Transactions need no topic of their own; Kafka has none of them until"
                                            + " somebody asked for their coordinator.")
                            .rule(
                                    "InitProducerId",
                                    "transactional_id=(?!null)",
                                    ERROR,
                                    "NOT_COORDINATOR|COORDINATOR_NOT_AVAILABLE",
                                    "NONE")
                            .parting()
                            .rule(
                                    "InitProducerId",
                                    "transactional_id=(?!null)",
                                    "producer_(id|epoch)",
                                    "-1",
                                    ANY),
                    because("Any node may be told as the controller.")
                            .rule("Metadata|DescribeCluster", "controller_id", NODE, NODE)
                            .rule("DescribeQuorum", ".*leader_id", NODE, NODE),
                    because("Who is to remove a voter that nobody knows is told that.")
                            .rule(
                                    "RemoveRaftVoter",
                                    ERROR,
                                    "NOT_LEADER_OR_FOLLOWER",
                                    "VOTER_NOT_FOUND"),
                    because(
                                    "Topics and groups have the settings of Kafka 4.4, told in our own"
                                            + " words.")
                            .rule(
                                    "CreateTopics|DescribeConfigs",
                                    KAFKA_4_4_SETTING,
                                    NOTHING,
                                    SOMETHING)
                            .rule(
                                    "DescribeConfigs",
                                    "results\\[32/.*configs\\[share\\.[^]]*\\]",
                                    NOTHING + "|" + SOMETHING,
                                    NOTHING + "|" + SOMETHING)
                            .rule("DescribeConfigs", ".*documentation", ANY, ANY),
                    because("What is taken out of a list goes, whatever blanks stand around it.")
                            .rule(
                                    "DescribeConfigs",
                                    ".*cleanup\\.policy.*value",
                                    "(delete,compact|compact,delete)",
                                    "delete|compact|"),
                    because("Settings that have no effect yet have no default of the node's.")
                            .rule(
                                    "DescribeConfigs",
                                    ".*synonyms.log\\..*|results\\[32/(?!.*consumer\\.).*synonyms.*",
                                    SOMETHING,
                                    NOTHING),
                    because("A node's settings and loggers are its own; `settings.md` has them.")
                            .rule("DescribeConfigs", "results\\[[48]/.*configs.*", ANY, ANY),
                    because(
                                    "The versions of Kafka 4.4 are served, and what is not served is not named.")
                            .rule("ApiVersions", "api_keys\\[\\d+\\]", SOMETHING, NOTHING)
                            .rule(
                                    "ApiVersions",
                                    "(api_keys|.*_features).*(version|epoch)",
                                    NUMBER,
                                    NUMBER)
                            .rule(
                                    "ApiVersions",
                                    ".*_features\\[[^]]*\\]",
                                    NOTHING + "|" + SOMETHING,
                                    NOTHING + "|" + SOMETHING),
                    because(
                                    "The metadata quorum is not a topic: it has other offsets and listeners.")
                            .rule(
                                    "DescribeQuorum",
                                    ".*(high_watermark|leader_epoch|log_end_offset)",
                                    NUMBER,
                                    NUMBER)
                            .rule("DescribeQuorum", ".*_timestamp", TIME, TIME)
                            .rule(
                                    "DescribeQuorum",
                                    ".*listeners\\[CONTROLLER\\]",
                                    SOMETHING,
                                    NOTHING)
                            .rule(
                                    "DescribeQuorum",
                                    ".*listeners\\[PLAINTEXT\\]",
                                    NOTHING,
                                    SOMETHING));

    private IntendedDifferences() {}

    private static Group because(String reason) {
        return new Group(reason, new ArrayList<>());
    }

    /// `docs/differences.md`.
    static String page() {
        var text = new StringBuilder(HEAD);
        for (var group : ALL) {
            var apis =
                    group.rules().stream()
                            .flatMap(rule -> Stream.of(rule.api().pattern().split("\\|", -1)))
                            .distinct()
                            .toList();
            var told = apis.contains(ANY) ? "all" : String.join(", ", apis);
            text.append("| %s | %s |%n".formatted(group.reason(), told));
        }
        return text.toString();
    }

    static boolean explain(Difference difference) {
        return rules().anyMatch(rule -> rule.covers(difference));
    }

    /// Whether the two clusters are in different states after it.
    static boolean isParting(Difference difference) {
        return rules().anyMatch(rule -> rule.isParting() && rule.covers(difference));
    }

    private static Stream<Rule> rules() {
        return ALL.stream().flatMap(group -> group.rules().stream());
    }
}
