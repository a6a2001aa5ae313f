package io.moldau.chaos.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The intended differences between Moldau's responses and Kafka's, each with its reason.
/// `docs/differences.md` is generated from this list.
///
/// A difference that has no entry here is a bug.
final class IntendedDifferences {
    private static final String PAGE_HEADER =
            """
            # Differences from Apache Kafka

            This page is generated from `IntendedDifferences`; change it there.

            Every build sends the same random requests to Apache Kafka 4.4.0 and to Moldau, and compares the
            responses field by field, except for ids and times. The differences below are intended; any other
            difference is a bug.
            [apis.md](apis.md#unsupported-apis) lists the unsupported APIs.

            | difference | responses to |
            |---|---|
            """;

    static final String ANY = ".*";
    static final String ERROR = ".*error_code";
    static final String NUMBER = "-?\\d+";
    private static final String NODE = "[1-9]";
    private static final String TIME = NUMBER + "|\\(a time\\)";
    static final String MEMBER = "\\(id of .*";
    static final String NOTHING = "\\(nothing\\)";
    static final String SOMETHING = "\\(there\\).*";
    static final String SENTENCE = "\\(a sentence\\)";

    /// Kafka's response has a top-level error.
    private static final String FAILED = "=> \\{(throttle_time_ms=0, )?error_code=(?!NONE)";

    private static final String EMPTY = "null|\\[\\]";

    /// Matches a listed group that has no members. Older versions of the response omit the state.
    static final String EMPTY_GROUP =
            "\\(there\\)((?!group_state=).)*|\\(there\\).*group_state=Empty.*";

    /// One documented difference, and the rules that match it.
    ///
    /// @param reason the text for `docs/differences.md`
    record Entry(String reason, List<Rule> rules) {
        Entry rule(String api, String field, String expected, String actual) {
            return rule(api, "", field, expected, actual);
        }

        /// Adds a rule. All arguments are regular expressions.
        ///
        /// @param context must be found in the text `vVERSION REQUEST => KAFKA'S RESPONSE`
        Entry rule(String api, String context, String field, String expected, String actual) {
            rules.add(
                    new Rule(
                            pattern(api),
                            pattern(context),
                            pattern(field),
                            pattern(expected),
                            pattern(actual),
                            false));
            return this;
        }

        /// Documents a difference that [SequenceComparison] detects from the clusters' states, not
        /// from a field.
        Entry endsSequence(String api) {
            return rule(api, "(?!)", "", "");
        }

        /// Marks the last rule's difference as one after which the clusters' states diverge. The
        /// rest of the sequence is not compared.
        Entry thenDiverges() {
            rules.add(rules.removeLast().withDivergence());
            return this;
        }

        private static Pattern pattern(String text) {
            return Pattern.compile(text, Pattern.DOTALL);
        }
    }

    record Rule(
            Pattern api,
            Pattern context,
            Pattern field,
            Pattern expected,
            Pattern actual,
            boolean causesDivergence) {
        Rule withDivergence() {
            return new Rule(api, context, field, expected, actual, true);
        }

        boolean covers(ResponseDifference difference) {
            return api.matcher(difference.key().name).matches()
                    && field.matcher(difference.field()).matches()
                    && expected.matcher(difference.expected()).matches()
                    && actual.matcher(difference.actual()).matches()
                    && context.matcher(
                                    "v%s %s => %s"
                                            .formatted(
                                                    difference.version(),
                                                    difference.request(),
                                                    difference.expectedResponse()))
                            .find();
        }
    }

    private static final List<Entry> GENERAL =
            List.of(
                    because(
                                    "If a request names a topic or partition twice, the response"
                                            + " may have two entries for it where Kafka's has one, or"
                                            + " the reverse.")
                            .rule(
                                    "AddPartitionsToTxn|CreatePartitions|CreateTopics|DeleteTopics|DeleteRecords|ElectLeaders|ListOffsets|Metadata|OffsetCommit|OffsetDelete|Produce|TxnOffsetCommit",
                                    ".*#2\\]",
                                    NOTHING + "|" + SOMETHING,
                                    NOTHING + "|" + SOMETHING),
                    because(
                                    "A fetch from an offset that is out of range returns the log"
                                            + " start offset with the error. Kafka returns -1.")
                            .rule("Fetch", ".*log_start_offset", "-1", "\\d+"),
                    because(
                                    "An absent `aborted_transactions`, `protocol_name` or"
                                            + " `error_message` may be empty where Kafka returns null,"
                                            + " or the reverse.")
                            .rule("Fetch", ".*aborted_transactions", EMPTY, EMPTY)
                            .rule("JoinGroup", "protocol_name", "null", "")
                            .rule("CreateAcls|DeleteAcls", ".*error_message", "null|", "null|"),
                    because(
                                    "A follower redirects a fetch outside its own offset range to"
                                            + " the leader, with OFFSET_NOT_AVAILABLE or"
                                            + " NOT_LEADER_OR_FOLLOWER. Kafka returns"
                                            + " OFFSET_OUT_OF_RANGE.")
                            .rule(
                                    "Fetch",
                                    ERROR,
                                    "OFFSET_OUT_OF_RANGE",
                                    "NOT_LEADER_OR_FOLLOWER|OFFSET_NOT_AVAILABLE")
                            .rule("Fetch", ".*(high_watermark|stable_offset)", "-1", NUMBER)
                            .rule("Fetch", ".*current_leader\\..*", NOTHING, NUMBER)
                            .rule("Fetch", "node_endpoints\\[.*", NOTHING, SOMETHING),
                    because(
                                    "A lookup of the maximum timestamp (-3) ignores deleted"
                                            + " records. Kafka may return an offset below the log start"
                                            + " offset.")
                            .rule(
                                    "ListOffsets",
                                    "timestamp=-3",
                                    ".*(timestamp|offset|leader_epoch)",
                                    ANY,
                                    ANY),
                    because(
                                    "Offsets and transactions are stored in the metadata quorum, so"
                                            + " the internal topics are empty.")
                            .rule(
                                    "DescribeLogDirs",
                                    ".*(__consumer_offsets|__transaction_state).*partition_size",
                                    NUMBER,
                                    "0"),
                    because(
                                    "In an error response, fields that have no meaning may hold"
                                            + " different placeholder values than in Kafka.")
                            .rule(
                                    "CreateDelegationToken",
                                    FAILED,
                                    ".*principal_(type|name)",
                                    ".+",
                                    "")
                            .rule(
                                    "CreateDelegationToken|RenewDelegationToken|ExpireDelegationToken",
                                    FAILED,
                                    ".*timestamp_ms",
                                    "-1",
                                    "0")
                            .rule(
                                    "DescribeTransactions",
                                    "error_code=(?!NONE)",
                                    ".*(start_time_ms|producer_epoch)",
                                    "0",
                                    "-1")
                            .rule(
                                    "DescribeTransactions",
                                    "error_code=(?!NONE)",
                                    ".*producer_id",
                                    "\\(some id\\)|[pqtuv]",
                                    "-1")
                            .rule(
                                    "DescribeUserScramCredentials",
                                    FAILED,
                                    "results\\[(#2)?\\]",
                                    SOMETHING,
                                    NOTHING)
                            .rule(
                                    "Produce",
                                    "INVALID_PRODUCER_EPOCH",
                                    ".*log_start_offset",
                                    "-1",
                                    "\\d+")
                            .rule("JoinGroup", FAILED, "member_id", "", MEMBER)
                            .rule("OffsetDelete", FAILED, "topics\\[.*", NOTHING, SOMETHING),
                    because(
                                    "An expired delegation token fails authentication. Kafka"
                                            + " accepts it and closes the connection at the first"
                                            + " request.")
                            .rule(
                                    ANY,
                                    "",
                                    Pattern.quote(RecordedExchange.CLOSED),
                                    "\\(authentication failed: SASL_AUTHENTICATION_FAILED\\)"),
                    because(
                                    "A SASL handshake on an authenticated connection starts a"
                                            + " re-authentication even if sessions do not expire. An unknown mechanism gets an error; Kafka may close the connection instead.")
                            .rule(
                                    "SaslHandshake",
                                    "mechanism=(?!SCRAM-SHA-(256|512)).* => .*"
                                            + Pattern.quote(RecordedExchange.CLOSED),
                                    "|mechanisms",
                                    ANY,
                                    ANY)
                            .rule(
                                    "SaslHandshake",
                                    Pattern.quote(RecordedExchange.CLOSED),
                                    ERROR,
                                    NOTHING,
                                    "UNSUPPORTED_SASL_MECHANISM")
                            .rule(
                                    "SaslHandshake",
                                    ERROR,
                                    "ILLEGAL_SASL_STATE",
                                    "UNSUPPORTED_SASL_MECHANISM")
                            .rule("SaslHandshake", "mechanisms", "\\[\\]", "\\[SCRAM.*"),
                    because(
                                    "One request may change a user's credentials for both SCRAM"
                                            + " mechanisms; Kafka rejects that as a duplicate.")
                            .rule(
                                    "AlterUserScramCredentials",
                                    "mechanism=1.*mechanism=2|mechanism=2.*mechanism=1",
                                    ERROR,
                                    "DUPLICATE_RESOURCE",
                                    "NONE")
                            .thenDiverges()
                            .rule(
                                    "AlterUserScramCredentials",
                                    "DUPLICATE_RESOURCE",
                                    ".*error_message",
                                    SENTENCE,
                                    "null")
                            .rule(
                                    "AlterUserScramCredentials",
                                    ERROR,
                                    "DUPLICATE_RESOURCE",
                                    "RESOURCE_NOT_FOUND|UNACCEPTABLE_CREDENTIAL|UNSUPPORTED_SASL_MECHANISM"),
                    because(
                                    "A zero topic id is authorized as the empty topic name, so the"
                                            + " error may be TOPIC_AUTHORIZATION_FAILED where Kafka"
                                            + " returns UNKNOWN_TOPIC_ID.")
                            .rule(
                                    "Produce|OffsetCommit|TxnOffsetCommit",
                                    ".*\\[none\\].*error_code",
                                    "UNKNOWN_TOPIC_ID",
                                    "TOPIC_AUTHORIZATION_FAILED"),
                    because(
                                    "A `read_uncommitted` fetch returns the high watermark as the"
                                            + " last stable offset, which avoids loading the producer"
                                            + " state.")
                            .rule(
                                    "Fetch",
                                    "isolation_level=0",
                                    ".*last_stable_offset",
                                    "\\d+",
                                    "\\d+"),
                    because(
                                    "The fetch that exceeds a quota still returns its first batch."
                                            + " Kafka returns no partitions.")
                            .rule(
                                    "Fetch",
                                    "=> \\{throttle_time_ms=\\(throttled",
                                    "responses\\[[^]]*\\]",
                                    NOTHING,
                                    SOMETHING),
                    because(
                                    "ApiVersions with a node id but no cluster id is served without"
                                            + " the check of KIP-1242.")
                            .rule(
                                    "ApiVersions",
                                    "cluster_id=null, node_id=(?!-1\\})",
                                    ERROR,
                                    "INVALID_REQUEST",
                                    "NONE")
                            .thenDiverges(),
                    because(
                                    "A duplicate batch has no log append time in a topic with"
                                            + " `CreateTime`. Kafka returns the timestamp of the first"
                                            + " copy.")
                            .rule("Produce", ".*log_append_time_ms", "T\\+\\d+", "-1"),
                    because(
                                    "A quota entity that names a type twice is rejected. Kafka uses"
                                            + " the last name.")
                            .rule(
                                    "AlterClientQuotas",
                                    "user=cid",
                                    "entries\\[.*",
                                    NOTHING + "|" + SOMETHING,
                                    NOTHING + "|" + SOMETHING),
                    because(
                                    "Any node may be reported as the controller or quorum leader,"
                                            + " so the id may differ from Kafka's.")
                            .rule("Metadata|DescribeCluster", "controller_id", NODE, NODE)
                            .rule("DescribeQuorum", ".*leader_id", NODE, NODE),
                    because(
                                    "Removing an unknown voter returns VOTER_NOT_FOUND. Kafka may"
                                            + " return NOT_LEADER_OR_FOLLOWER.")
                            .rule(
                                    "RemoveRaftVoter",
                                    ERROR,
                                    "NOT_LEADER_OR_FOLLOWER",
                                    "VOTER_NOT_FOUND"),
                    because(
                                    "Groups lack the settings of features that Moldau does not"
                                            + " have: background"
                                            + " assignors.")
                            .rule(
                                    "DescribeConfigs",
                                    "results\\[32/.*configs\\[(share|consumer)\\.assignor\\.offload\\.enable\\]",
                                    SOMETHING,
                                    NOTHING),
                    because("The documentation of a setting is Moldau's own text.")
                            .rule("DescribeConfigs", ".*documentation", ANY, ANY),
                    because(
                                    "The SUBTRACT operation of IncrementalAlterConfigs ignores"
                                            + " whitespace around list elements. Kafka does not remove"
                                            + " an element that has surrounding whitespace.")
                            .rule(
                                    "DescribeConfigs",
                                    ".*cleanup\\.policy.*value",
                                    "(delete,compact|compact,delete)",
                                    "delete|compact|"),
                    because(
                                    "Topic and group settings that have no effect in Moldau do not"
                                            + " list a broker setting as a synonym.")
                            .rule(
                                    "DescribeConfigs",
                                    ".*synonyms.log\\..*|results\\[32/(?!.*(consumer|streams)\\.).*synonyms.*",
                                    SOMETHING,
                                    NOTHING),
                    because(
                                    "Broker settings and loggers differ from Kafka's. `settings.md`"
                                            + " lists Moldau's settings.")
                            .rule("DescribeConfigs", "results\\[[48]/.*configs.*", ANY, ANY),
                    because(
                                    "APIs and features that Moldau does not support are not"
                                            + " advertised, and feature levels are Moldau's own.")
                            .rule("ApiVersions", "api_keys\\[\\d+\\]", SOMETHING, NOTHING)
                            .rule(
                                    "ApiVersions",
                                    ".*_features.*(version|version_level|epoch)",
                                    NUMBER,
                                    NUMBER)
                            .rule(
                                    "ApiVersions",
                                    ".*_features\\[[^]]*\\]",
                                    NOTHING + "|" + SOMETHING,
                                    NOTHING + "|" + SOMETHING),
                    because(
                                    "The metadata quorum is not a topic, so its offsets, epochs,"
                                            + " timestamps and listeners differ from Kafka's.")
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
                                    ".*listeners\\[(SASL_)?PLAINTEXT\\]",
                                    NOTHING,
                                    SOMETHING));

    private static final List<Entry> ALL =
            Stream.of(
                            ErrorDifferences.all(),
                            GENERAL,
                            ConsumerGroupDifferences.all(),
                            TransactionDifferences.all(),
                            ShareGroupDifferences.all(),
                            StreamsGroupDifferences.all())
                    .flatMap(List::stream)
                    .toList();

    private IntendedDifferences() {}

    static Entry because(String reason) {
        return new Entry(reason, new ArrayList<>());
    }

    /// Returns the content of `docs/differences.md`.
    static String page() {
        var text = new StringBuilder(PAGE_HEADER);
        for (var entry : ALL) {
            var apis =
                    entry.rules().stream()
                            .flatMap(rule -> Stream.of(rule.api().pattern().split("\\|", -1)))
                            .distinct()
                            .toList();
            var apiList = apis.contains(ANY) ? "all" : String.join(", ", apis);
            text.append("| %s | %s |%n".formatted(entry.reason(), apiList));
        }
        return text.toString();
    }

    /// Returns the differences of one response that no rule covers. If one cluster rejects, for a
    /// listed reason, what the other accepts, the sibling fields of that error code are ignored
    /// too.
    static List<ResponseDifference> unexplained(List<ResponseDifference> differences) {
        var divergentPrefixes =
                differences.stream()
                        .filter(each ->
                                each.field().endsWith("error_code") && causesDivergence(each))
                        .map(each -> each.field().substring(0, each.field().lastIndexOf('.') + 1))
                        .toList();
        return differences.stream()
                .filter(each ->
                        !isExplained(each)
                                && divergentPrefixes.stream().noneMatch(each.field()::startsWith))
                .toList();
    }

    private static boolean isExplained(ResponseDifference difference) {
        return rules().anyMatch(rule -> rule.covers(difference));
    }

    /// Returns true if the two clusters are in different states after this difference.
    static boolean causesDivergence(ResponseDifference difference) {
        return rules().anyMatch(rule -> rule.causesDivergence() && rule.covers(difference));
    }

    private static Stream<Rule> rules() {
        return ALL.stream().flatMap(entry -> entry.rules().stream());
    }
}
