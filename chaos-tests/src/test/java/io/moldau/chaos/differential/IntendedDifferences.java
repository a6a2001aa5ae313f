package io.moldau.chaos.differential;

import static io.moldau.chaos.differential.DifferenceConditions.fact;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The intended differences between Moldau's responses and Kafka's, each with its reason.
/// `docs/reference/differences.md` is generated from this list.
///
/// A difference that has no entry here is a bug.
final class IntendedDifferences {
    static final String ANY = ".*";
    private static final String ERROR_FIELD = "error_code";
    static final String ERROR = ".*" + ERROR_FIELD;
    static final String NUMBER = "-?\\d+";
    private static final String NODE = "[1-9]";
    private static final String TIME = NUMBER + "|\\(a time\\)";
    static final String MEMBER = "\\(id of .*";
    static final String NOTHING = "\\(nothing\\)";
    static final String SOMETHING = "\\(there\\).*";
    static final String LIST_WITH_DUPLICATE = "\\[(.*, )?([^,]+), (.*, )?\\2(, .*)?\\]";
    static final String SENTENCE = "\\(a sentence\\)";

    private static final String TWO_MECHANISMS = "mechanism=(-?\\d+)\\b.*mechanism=(?!\\1\\b)";

    /// One documented difference, and the rules that match it.
    ///
    /// @param reason the text for `docs/reference/differences.md`
    /// @param category why the difference is kept
    record Entry(String reason, String category, List<Rule> rules) {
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
                            _ -> true,
                            false,
                            ""));
            return this;
        }

        /// Restricts the last rule.
        Entry when(Predicate<ResponseDifference> condition) {
            rules.add(rules.removeLast().withCondition(condition));
            return this;
        }

        /// Describes when the last rule applies, for the page's table of error codes. The default
        /// is the first sentence of the reason.
        Entry inCase(String text) {
            rules.add(rules.removeLast().withCase(text));
            return this;
        }

        /// Documents a difference that accepts no field: the sequences avoid it or detect it from
        /// the clusters' states, or [PermissionsIT] or [TieredDifferentialIT] asserts it.
        Entry withoutRule(String api) {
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
            Predicate<ResponseDifference> condition,
            boolean causesDivergence,
            String caseText) {
        Rule withDivergence() {
            return new Rule(api, context, field, expected, actual, condition, true, caseText);
        }

        Rule withCase(String text) {
            return new Rule(
                    api, context, field, expected, actual, condition, causesDivergence, text);
        }

        /// Only such a rule covers an error code, and the page lists every such rule.
        boolean namesErrorCode() {
            return field.pattern().endsWith(ERROR_FIELD);
        }

        Rule withCondition(Predicate<ResponseDifference> added) {
            return new Rule(
                    api,
                    context,
                    field,
                    expected,
                    actual,
                    condition.and(added),
                    causesDivergence,
                    caseText);
        }

        boolean covers(ResponseDifference difference) {
            return api.matcher(difference.key().name).matches()
                    && (namesErrorCode() || !difference.field().endsWith(ERROR_FIELD))
                    && field.matcher(difference.field()).matches()
                    && expected.matcher(difference.expected()).matches()
                    && actual.matcher(difference.actual()).matches()
                    && context.matcher(
                                    "v%s %s => %s"
                                            .formatted(
                                                    difference.version(),
                                                    difference.request(),
                                                    difference.expectedResponse()))
                            .find()
                    && condition.test(difference);
        }
    }

    private static final List<Entry> GENERAL =
            List.of(
                    safer(
                                    "A follower returns OFFSET_NOT_AVAILABLE, with its offsets, for a fetch outside its own range, so that the consumer asks the leader. Kafka returns OFFSET_OUT_OF_RANGE, which resets the consumer's position.")
                            .rule("Fetch", ERROR, "OFFSET_OUT_OF_RANGE", "OFFSET_NOT_AVAILABLE")
                            .when(DifferenceConditions::isRedirectedByFollower)
                            .rule(
                                    "Fetch",
                                    ".*(high_watermark|stable_offset|log_start_offset)",
                                    "-1",
                                    NUMBER)
                            .when(DifferenceConditions::isRedirectedByFollower),
                    safer(
                                    "A lookup of the maximum timestamp (-3) ignores deleted records. Kafka may return an offset below the log start offset.")
                            .rule(
                                    "ListOffsets",
                                    "timestamp=-3",
                                    ".*(timestamp|offset|leader_epoch)",
                                    ANY,
                                    ANY)
                            .when(DifferenceConditions::onlyKafkaFoundDeletedRecord),
                    safer(
                                    "In a tiered topic, a lookup of the maximum timestamp (-3) includes the records that are only in the object store. Kafka searches only the local ones.")
                            .withoutRule("ListOffsets"),
                    safer(
                                    "The last tiered offset (-5) is -1 once all tiered records are deleted. Kafka returns a deleted offset.")
                            .withoutRule("ListOffsets"),
                    byDesign(
                                    "The first offset that waits for its upload (-6) is the start offset if a tiered partition is empty. Kafka returns -1.")
                            .withoutRule("ListOffsets"),
                    byDesign(
                                    "Only the leader reads from the object store. A follower returns OFFSET_NOT_AVAILABLE for a record that it no longer has, so that the consumer asks the leader.")
                            .withoutRule("Fetch"),
                    byDesign(
                                    "The coordinators store their state in the metadata quorum, so `__consumer_offsets` is written only while clients read it, `__transaction_state` is empty, and `__share_group_state` does not exist.")
                            .rule(
                                    "DescribeLogDirs",
                                    ".*(__consumer_offsets|__transaction_state).*partition_size",
                                    NUMBER,
                                    "0")
                            .rule(
                                    "Metadata|DescribeTopicPartitions|DescribeLogDirs|ListConfigResources|ElectLeaders",
                                    ".*__share_group_state[^]]*\\]",
                                    SOMETHING,
                                    NOTHING),
                    safer(
                                    "An expired delegation token fails authentication. Kafka accepts it and closes the connection at the first request.")
                            .rule(
                                    ANY,
                                    "",
                                    Pattern.quote(RecordedExchange.CLOSED),
                                    "\\(authentication failed: SASL_AUTHENTICATION_FAILED\\)")
                            .when(fact("(token)")),
                    safer(
                                    "Deleting a topic needs DELETE on that topic. Kafka also accepts DELETE on the cluster, which with `allow.everyone.if.no.acl.found` lets every client delete a topic whose ACLs deny it.")
                            .rule("DeleteTopics", ERROR, "NONE", "TOPIC_AUTHORIZATION_FAILED")
                            .when(OtherErrors::includeActual)
                            .thenDiverges()
                            .inCase("The client has DELETE on the cluster, but not on the topic.")
                            .rule(
                                    "DeleteTopics",
                                    ERROR,
                                    "UNKNOWN_TOPIC_OR_PARTITION",
                                    "TOPIC_AUTHORIZATION_FAILED")
                            .when(difference ->
                                    difference.request().containsKey("(may not describe)"))
                            .inCase(
                                    "The client has DELETE on the cluster, but may not describe the missing topic."),
                    byDesign(
                                    "If a request reassigns a partition twice, the second change applies to the result of the first. Kafka derives both from the earlier state, so the leader epoch can differ.")
                            .withoutRule("AlterPartitionReassignments"),
                    safer(
                                    "One request may change a user's credentials for both SCRAM mechanisms, so that a password changes atomically. Kafka rejects that as a duplicate.")
                            .rule(
                                    "AlterUserScramCredentials",
                                    TWO_MECHANISMS,
                                    ERROR,
                                    "DUPLICATE_RESOURCE",
                                    "NONE")
                            .thenDiverges()
                            .rule(
                                    "AlterUserScramCredentials",
                                    TWO_MECHANISMS,
                                    ERROR,
                                    "DUPLICATE_RESOURCE",
                                    "RESOURCE_NOT_FOUND|UNACCEPTABLE_CREDENTIAL|UNSUPPORTED_SASL_MECHANISM"),
                    safer(
                                    "A new password or the deletion of a credential closes the connections that have used the credential. The deletion of a user also removes its delegation tokens. Kafka keeps both.")
                            .withoutRule("AlterUserScramCredentials"),
                    safer(
                                    "The deletion of the last administrator's login or ACL, and a Deny ACL that locks it out, fail with POLICY_VIOLATION. Kafka accepts them, and nobody can then manage users and ACLs.")
                            .withoutRule("AlterUserScramCredentials|CreateAcls|DeleteAcls"),
                    safer(
                                    "The revocation of a delegation token closes its connections. Kafka keeps them until their sessions expire.")
                            .withoutRule("ExpireDelegationToken"),
                    safer(
                                    "The login and the query of a URL in a setting are returned as `[hidden]`. Kafka returns them.")
                            .withoutRule("DescribeConfigs"),
                    safer(
                                    "The deletion of a dynamic `ssl.client.auth=required` fails if clients could then connect without a certificate. Kafka accepts it.")
                            .withoutRule("AlterConfigs|IncrementalAlterConfigs"),
                    byDesign(
                                    "The fetch that exceeds a quota still returns its first batch. Kafka returns no partitions until the usage is within the quota.")
                            .rule(
                                    "Fetch",
                                    "=> \\{throttle_time_ms=\\(throttled",
                                    "responses\\[[^]]*\\]",
                                    NOTHING,
                                    SOMETHING)
                            .when(DifferenceConditions::hasOneBatchAtMost),
                    byDesign(
                                    "A fetch lists only the aborted transactions that begin before the end of the returned records. Kafka may list later ones.")
                            .rule("Fetch", ".*aborted_transactions\\[[^]]*]", SOMETHING, NOTHING)
                            .when(DifferenceConditions::beginsAfterReturnedRecords),
                    safer(
                                    "A duplicate batch has no log append time in a topic with `CreateTime`, as the protocol specifies. Kafka returns the timestamp of the first copy, which the Java producer then reports for all of its records.")
                            .rule("Produce", ".*log_append_time_ms", "T\\+\\d+", "-1"),
                    safer(
                                    "Removing an unknown voter returns VOTER_NOT_FOUND. Kafka may return NOT_LEADER_OR_FOLLOWER, even on a single node.")
                            .rule(
                                    "RemoveRaftVoter",
                                    "voter_id=99,",
                                    ERROR,
                                    "NOT_LEADER_OR_FOLLOWER",
                                    "VOTER_NOT_FOUND"),
                    byDesign("The documentation of a setting is Moldau's own text.")
                            .rule(
                                    "DescribeConfigs",
                                    "include_documentation=true",
                                    ".*documentation",
                                    ANY,
                                    "(?!null$).+"),
                    safer(
                                    "The SUBTRACT operation of IncrementalAlterConfigs ignores whitespace around list elements. Kafka does not remove an element that has surrounding whitespace, so a topic can keep its `delete` policy unnoticed.")
                            .rule(
                                    "DescribeConfigs",
                                    ".*cleanup\\.policy.*value",
                                    "(delete,compact|compact,delete)",
                                    "delete|compact|")
                            .when(fact("(subtraction)")),
                    byDesign(
                                    "Broker settings and loggers differ from Kafka's; `settings.md` lists Moldau's. The default of a broker setting that Moldau lacks is not listed as a synonym.")
                            .rule("DescribeConfigs", "results\\[[48]/.*configs.*", ANY, ANY)
                            .rule(
                                    "DescribeConfigs",
                                    ".*synonyms\\[(log\\.(preallocate|local\\.retention\\.\\w+|remote\\.copy\\.lag\\.\\w+))/5\\]",
                                    SOMETHING,
                                    NOTHING),
                    safer(
                                    "Topics have the setting `write.caching`. Unless it is true, a record is acknowledged with `acks=all`, and becomes visible, only when it is on disk.")
                            .rule(
                                    "CreateTopics|DescribeConfigs",
                                    ".*\\.configs\\[write\\.caching\\]",
                                    NOTHING,
                                    SOMETHING),
                    byDesign(
                                    "Topics have settings for the validation of records against the schema registry, most of them with Confluent's names.")
                            .rule(
                                    "CreateTopics|DescribeConfigs",
                                    ".*\\.configs\\[(confluent|schema)\\.[a-z.]+\\]",
                                    NOTHING,
                                    SOMETHING),
                    byDesign(
                                    "The APIs of Kafka's share coordinator and UnregisterController are not advertised.")
                            .rule("ApiVersions", "api_keys\\[(8[3-7]|94)\\]", SOMETHING, NOTHING),
                    byDesign(
                                    "Upgrades use the feature `moldau.version`, so the features `metadata.version`, `kraft.version` and `eligible.leader.replicas.version` have fixed levels.")
                            .rule("ApiVersions", "finalized_features_epoch", "\\d+", "\\d+")
                            .rule(
                                    "ApiVersions",
                                    ".*_features\\[metadata\\.version\\].*",
                                    "\\d+",
                                    "30")
                            .rule(
                                    "ApiVersions",
                                    "supported_features\\[(kraft|eligible\\.leader\\.replicas)\\.version\\]\\.min_version",
                                    "0",
                                    "1")
                            .rule(
                                    "ApiVersions",
                                    ".*_features\\[(moldau|kraft|eligible\\.leader\\.replicas)\\.version\\]",
                                    NOTHING,
                                    SOMETHING),
                    byDesign(
                                    "The metadata quorum is a Raft group of its own, not a topic, so its leader, offsets, epochs, timestamps and listeners differ from Kafka's.")
                            .rule("DescribeQuorum", ".*leader_id", NODE, NODE)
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

    static Entry safer(String reason) {
        return new Entry(reason, "safer", new ArrayList<>());
    }

    static Entry byDesign(String reason) {
        return new Entry(reason, "design", new ArrayList<>());
    }

    static List<Entry> all() {
        return ALL;
    }

    /// Returns the differences of one response that no rule covers. If one cluster rejects, for a
    /// listed reason, what the other accepts, the sibling fields of that error code are ignored
    /// too.
    static List<ResponseDifference> unexplained(List<ResponseDifference> differences) {
        var divergentPrefixes =
                differences.stream()
                        .filter(each ->
                                each.field().endsWith(ERROR_FIELD) && causesDivergence(each))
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
