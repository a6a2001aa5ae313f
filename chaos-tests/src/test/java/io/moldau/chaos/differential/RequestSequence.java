package io.moldau.chaos.differential;

import io.moldau.chaos.differential.StepGenerator.Versions;
import io.moldau.chaos.sim.world.SimRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;

/// Generates the sequence of steps for a seed.
final class RequestSequence {
    static final int LENGTH = 50;

    private static final double STREAMS_PROBABILITY = 0.15;
    private static final double SHARE_PROBABILITY = 0.1;
    private static final boolean ONLY_SHARE =
            "share".equals(System.getProperty("moldau.differential.only"));
    private static final boolean ONLY_STREAMS =
            "streams".equals(System.getProperty("moldau.differential.only"));

    /// Each supplier generates one step or a series of consecutive steps.
    private final List<Supplier<List<RequestStep>>> kinds = new ArrayList<>();

    private final List<RequestStep> steps = new ArrayList<>();
    private final StepGenerator generator;
    private final boolean alwaysHasUsers;
    private final RecordSteps records;
    private final TopicSteps topics;
    private final GroupSteps groups;
    private final ConsumerGroupSteps consumers;
    private final AdminSteps admin;

    /// The users that send the requests, repeated by their weight.
    private List<String> users = List.of(RequestStep.SUPER_USER);

    private RequestSequence(StepGenerator generator, boolean alwaysHasUsers) {
        this.alwaysHasUsers = alwaysHasUsers;
        this.generator = generator;
        records = new RecordSteps(generator);
        topics = new TopicSteps(generator);
        groups = new GroupSteps(generator);
        consumers = new ConsumerGroupSteps(generator, groups);
        admin = new AdminSteps(generator);
    }

    /// @param versions the API versions that both clusters support
    /// @param alwaysHasUsers whether the sequence must have users and ACLs
    static List<RequestStep> of(
            long seed, Map<ApiKeys, Versions> versions, int nodeCount, boolean alwaysHasUsers) {
        var sequence =
                new RequestSequence(
                        new StepGenerator(new SimRandom(seed, 0), versions, nodeCount),
                        alwaysHasUsers);
        if (ONLY_SHARE
                || (!ONLY_STREAMS
                        && !alwaysHasUsers
                        && new SimRandom(seed, 75).chance(SHARE_PROBABILITY))) {
            return sequence.generateShareSteps();
        }
        return ONLY_STREAMS || new SimRandom(seed, 85).chance(STREAMS_PROBABILITY)
                ? sequence.generateStreamsSteps()
                : sequence.generateSteps();
    }

    /// A sequence uses only some of the features, so that its requests refer to the same state.
    private List<RequestStep> generateSteps() {
        steps.add(topics.createInitial());
        if (alwaysHasUsers || generator.chance(0.4)) {
            addSecuritySteps();
        }
        boolean hasConsumers = generator.chance(0.45);
        boolean hasTransactions = generator.chance(0.45);
        if (hasConsumers || hasTransactions) {
            steps.add(topics.createDeletable());
            add(1, () -> generator.chance(0.6) ? topics.delete("c") : topics.createDeletable());
        }
        if (hasConsumers) {
            addConsumerGroupSteps();
        }
        if (hasTransactions) {
            addTransactionSteps(hasConsumers);
        }
        double others = hasConsumers || hasTransactions ? 0.5 : 1;
        if (generator.chance(0.7 * others)) {
            addRecordSteps();
        }
        if (generator.chance(0.7 * others)) {
            addGroupSteps();
        }
        if (kinds.isEmpty() || generator.chance(0.5 * others)) {
            addTopicSteps();
        }
        if (generator.chance(0.3 * others)) {
            addAdminSteps();
        }
        while (steps.size() < LENGTH) {
            steps.addAll(generator.any(kinds).get());
        }
        return steps;
    }

    /// A sequence whose group is a streams group, at least for some time.
    private List<RequestStep> generateStreamsSteps() {
        var streams = new StreamsGroupSteps(generator, groups);
        steps.add(topics.createInitial());
        steps.add(topics.createDeletable());
        if (alwaysHasUsers || generator.chance(0.25)) {
            addSecuritySteps();
        }
        if (generator.chance(0.3)) {
            var transactions =
                    new TransactionSteps(generator, records, groups, admin, streams::committer);
            steps.addAll(transactions.initAll());
            addSeries(5, transactions::sendOffsets);
            add(2, transactions::end);
        }
        if (generator.chance(0.2)) {
            add(1, groups::join);
            add(1, groups::heartbeat);
            add(1, groups::leave);
        }
        add(2, streams::join);
        add(16, streams::heartbeat);
        add(3, streams::leave);
        add(1, streams::sendDescription);
        add(4, streams::describe);
        add(1, streams::configure);
        add(3, streams::commit);
        add(1, streams::fetchOffsets);
        add(1, streams::deleteOffsets);
        add(
                1,
                () ->
                        generator
                                .<Supplier<RequestStep>>any(
                                        List.of(
                                                groups::list,
                                                groups::delete,
                                                groups::describe,
                                                consumers::describe))
                                .get());
        add(
                1,
                () ->
                        generator.chance(0.6)
                                ? topics.delete(generator.any("c", "d")).exact()
                                : topics.createDeletable());
        while (steps.size() < LENGTH) {
            steps.addAll(generator.any(kinds).get());
        }
        return steps;
    }

    /// A sequence whose group is a share group.
    private List<RequestStep> generateShareSteps() {
        var shares = new ShareGroupSteps(generator, records);
        steps.add(topics.createInitial());
        steps.addAll(shares.start());
        add(8, shares::produce);
        add(16, shares::fetch);
        add(8, shares::acknowledge);
        add(2, shares::join);
        add(2, shares::heartbeat);
        add(1, shares::leave);
        add(2, shares::describe);
        add(2, shares::describeOffsets);
        add(1, shares::configure);
        addSeries(1, shares::changeOffsets);
        add(
                2,
                () ->
                        generator
                                .<Supplier<RequestStep>>any(
                                        List.of(
                                                groups::list,
                                                groups::describe,
                                                groups::commit,
                                                groups::fetchOffsets,
                                                consumers::describe))
                                .get());
        while (steps.size() < LENGTH) {
            steps.addAll(generator.any(kinds).get());
        }
        steps.add(groups.delete());
        return steps;
    }

    private void add(int weight, Supplier<RequestStep> kind) {
        addSeries(weight, () -> List.of(kind.get()));
    }

    /// One user sends all steps of a series.
    private void addSeries(int weight, Supplier<List<RequestStep>> kind) {
        addAs(weight, () -> generator.any(users), kind);
    }

    private void addAs(int weight, Supplier<String> user, Supplier<List<RequestStep>> kind) {
        for (int i = 0; i < weight; i++) {
            kinds.add(() -> {
                var name = user.get();
                return kind.get().stream().map(step -> step.as(name)).toList();
            });
        }
    }

    private void addSecuritySteps() {
        var credentials = new UserSteps(generator);
        var acls = new AclSteps(generator);
        steps.add(credentials.createInitial());
        steps.add(acls.createInitial());
        users = List.of(RequestStep.SUPER_USER, "ann", "ann", "bob");
        if (generator.chance(0.4)) {
            generator.enableEmptyNames();
        }
        addPrivileged(2, acls::create);
        addPrivileged(1, acls::delete);
        addPrivileged(1, acls::describe);
        if (generator.chance(0.4)) {
            addPrivileged(2, credentials::alter);
            addPrivileged(1, credentials::describe);
        }
        if (generator.chance(0.4)) {
            var quotas = new QuotaSteps(generator);
            addPrivileged(3, quotas::alter);
            addPrivileged(2, quotas::describe);
            steps.addAll(quotas.exceed(records));
        }
        if (generator.chance(0.6)) {
            steps.add(acls.createSeveral());
        }
        if (generator.chance(0.4)) {
            var tokens = new TokenSteps(generator);
            credentials.keepTokenOwners();
            steps.add(tokens.create().as("ann"));
            users =
                    List.of(
                            RequestStep.SUPER_USER,
                            "ann",
                            "ann",
                            "ann",
                            "bob",
                            "bob",
                            RequestStep.TOKEN);
            add(2, tokens::create);
            add(2, tokens::renew);
            add(2, tokens::expire);
            add(2, tokens::describe);
        }
    }

    /// Adds a request that needs a cluster permission, and is mostly sent by the super user.
    private void addPrivileged(int weight, Supplier<RequestStep> kind) {
        addAs(
                weight,
                () -> generator.chance(0.8) ? RequestStep.SUPER_USER : generator.any(users),
                () -> List.of(kind.get()));
    }

    private void addConsumerGroupSteps() {
        if (generator.chance(0.3)) {
            steps.addAll(groups.joinAndSync("g"));
            addSeries(1, () -> groups.joinAndSync("g"));
            add(1, groups::heartbeat);
        }
        add(2, consumers::join);
        add(10, consumers::heartbeat);
        add(2, consumers::leave);
        add(1, consumers::remove);
        add(3, consumers::describe);
        add(2, consumers::commit);
        add(1, consumers::fetchOffsets);
        add(1, consumers::deleteOffsets);
        add(
                1,
                () ->
                        generator
                                .<Supplier<RequestStep>>any(
                                        List.of(groups::list, groups::delete, groups::describe))
                                .get());
        addSeries(1, consumers::regexSubscription);
    }

    private void addTransactionSteps(boolean hasConsumers) {
        var transactions =
                new TransactionSteps(
                        generator,
                        records,
                        groups,
                        admin,
                        () ->
                                hasConsumers
                                        ? consumers.committer()
                                        : OffsetCommitter.classic("m", generator.any(0, 0, 0, -1)));
        steps.addAll(transactions.initAll());
        add(2, transactions::init);
        addSeries(4, transactions::send);
        addSeries(hasConsumers ? 6 : 2, transactions::sendOffsets);
        addSeries(1, transactions::overlapOffsets);
        addSeries(1, transactions::consecutive);
        addSeries(2, transactions::repeatEnd);
        add(4, transactions::end);
        add(2, transactions::describe);
        add(1, transactions::list);
        add(3, transactions::fetch);
        add(1, transactions::fetchOffsets);
        add(1, transactions::describeProducers);
        if (generator.chance(0.3)) {
            addSeries(1, transactions::timeOut);
        }
    }

    private void addRecordSteps() {
        add(6, records::produce);
        add(5, records::fetch);
        add(3, records::listOffsets);
        add(1, records::offsetForLeaderEpoch);
        add(1, records::deleteRecords);
        add(1, admin::initProducerId);
        add(1, admin::describeProducers);
        add(1, admin::describeLogDirs);
    }

    private void addGroupSteps() {
        add(4, groups::join);
        add(3, groups::sync);
        add(2, groups::heartbeat);
        add(1, groups::leave);
        add(1, groups::describe);
        add(1, groups::list);
        add(1, groups::delete);
        add(3, groups::commit);
        add(1, groups::commitOversizedMetadata);
        add(2, groups::fetchOffsets);
        add(1, groups::deleteOffsets);
        add(1, groups::findCoordinator);
    }

    private void addTopicSteps() {
        add(2, topics::create);
        add(1, topics::delete);
        add(1, topics::createPartitions);
        add(2, topics::metadata);
        if (generator.nodeCount() == 1) {
            add(2, topics::autoCreate);
        }
        add(1, admin::describeTopicPartitions);
        add(1, admin::alterConfigs);
        add(2, admin::incrementalAlterConfigs);
        add(2, admin::describeConfigs);
        add(1, admin::electLeaders);
        add(1, admin::reassign);
        add(1, admin::listReassignments);
    }

    private void addAdminSteps() {
        add(1, admin::listConfigResources);
        add(1, admin::describeCluster);
        add(1, admin::describeQuorum);
        add(1, admin::unregisterBroker);
        add(1, admin::addVoter);
        add(1, admin::removeVoter);
        add(1, admin::apiVersions);
        add(1, admin::saslHandshake);
    }
}
