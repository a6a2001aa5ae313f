package io.moldau.chaos.differential;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;

/// Requests of transactional producers, and the requests that observe or interfere with their
/// transactions.
///
/// Producers `t` and `u` share a transactional id and fence each other; `v` has its own. Each uses
/// one transaction version per sequence: in version 1 it adds partitions and groups explicitly, in
/// version 2 (KIP-890) the broker adds them and every transaction has its own epoch.
final class TransactionSteps {
    private static final int LATEST = Short.MAX_VALUE;

    private final Draw draw;
    private final RecordSteps records;
    private final GroupSteps groups;
    private final AdminSteps admin;
    private final Supplier<Committer> members;
    private final Map<String, Boolean> usesVersion2 = new HashMap<>();

    /// The producer that was initialized last for the shared transactional id.
    private String current = "t";

    /// @param members chooses the member of group `g` whose offsets a transaction commits
    TransactionSteps(
            Draw draw,
            RecordSteps records,
            GroupSteps groups,
            AdminSteps admin,
            Supplier<Committer> members) {
        this.draw = draw;
        this.records = records;
        this.groups = groups;
        this.admin = admin;
        this.members = members;
        List.of("t", "u", "v").forEach(client -> usesVersion2.put(client, draw.chance(0.6)));
    }

    private String client() {
        return draw.chance(0.8) ? current : draw.any("t", "u", "v", "v");
    }

    private static String idOf(String client) {
        return client.equals("v") ? "y" : "x";
    }

    private String topic() {
        return draw.any("a", "b", "b", "c");
    }

    /// The step in a request version that belongs to the client's transaction version.
    private Step versioned(int firstOfVersion2, Step step) {
        return usesVersion2.get(step.client())
                ? draw.inVersions(firstOfVersion2, LATEST, step)
                : draw.inVersions(0, firstOfVersion2 - 1, step);
    }

    List<Step> initAll() {
        return Stream.of("u", "t", "v")
                .map(client -> init(client, TransactionTracker.LONG_TIMEOUT_MS, false).exact())
                .toList();
    }

    /// A new instance of a producer, or one that requests its next epoch (KIP-360).
    Step init() {
        var client = draw.any("t", "u", "v");
        boolean isValid = draw.chance(0.9);
        boolean sendsEpoch = draw.chance(client.equals(current) || client.equals("v") ? 0.4 : 0.1);
        if (isValid && !sendsEpoch && !client.equals("v")) {
            current = client;
        }
        return init(
                client,
                isValid ? TransactionTracker.LONG_TIMEOUT_MS : draw.any(0, -1, Integer.MAX_VALUE),
                sendsEpoch);
    }

    private Step init(String client, int timeoutMs, boolean sendsEpoch) {
        var step =
                draw.transactionStep(
                        client,
                        idOf(client),
                        ApiKeys.INIT_PRODUCER_ID,
                        (memory, _) -> {
                            var producer =
                                    sendsEpoch ? memory.producer(client) : Memory.Producer.NONE;
                            return new InitProducerIdRequestData()
                                    .setTransactionalId(memory.onWire(idOf(client)))
                                    .setTransactionTimeoutMs(timeoutMs)
                                    .setProducerId(producer.id())
                                    .setProducerEpoch(producer.epoch());
                        });
        return sendsEpoch ? draw.inVersions(3, LATEST, step) : step;
    }

    List<Step> send() {
        return send(client(), topic());
    }

    private List<Step> send(String client, String topic) {
        var partitions = draw.partitions(topic);
        var id = draw.chance(0.97) ? idOf(client) : null;
        var produce = versioned(12, records.produce(client, topic, partitions, true, id));
        return usesVersion2.get(client) || draw.chance(0.1)
                ? List.of(produce)
                : List.of(addPartitions(client, topic, partitions), produce);
    }

    /// Later versions of the request are sent by brokers only.
    private Step addPartitions(String client, String topic, List<Integer> partitions) {
        return draw.inVersions(
                0,
                3,
                draw.transactionStep(
                        client,
                        idOf(client),
                        ApiKeys.ADD_PARTITIONS_TO_TXN,
                        (memory, _) -> {
                            var request =
                                    new AddPartitionsToTxnRequestData()
                                            .setV3AndBelowTransactionalId(
                                                    memory.onWire(idOf(client)))
                                            .setV3AndBelowProducerId(memory.producer(client).id())
                                            .setV3AndBelowProducerEpoch(
                                                    memory.producer(client).epoch());
                            request.v3AndBelowTopics()
                                    .add(
                                            new AddPartitionsToTxnTopic()
                                                    .setName(memory.onWire(topic))
                                                    .setPartitions(partitions));
                            return request;
                        }));
    }

    List<Step> sendOffsets() {
        var topic = topic();
        return draw.chance(0.7)
                ? sendOffsets(client(), "g", topic, draw.partitions(topic), members.get())
                : sendOffsets(
                        client(),
                        draw.any("g", "h"),
                        topic,
                        draw.partitions(topic),
                        Committer.NONE);
    }

    private List<Step> sendOffsets(
            String client,
            String group,
            String topic,
            List<Integer> partitions,
            Committer committer) {
        var commit = versioned(5, commitOffsets(client, group, topic, partitions, committer));
        return usesVersion2.get(client) || draw.chance(0.1)
                ? List.of(commit)
                : List.of(addOffsets(client, group), commit);
    }

    private Step addOffsets(String client, String group) {
        return draw.transactionStep(
                client,
                idOf(client),
                ApiKeys.ADD_OFFSETS_TO_TXN,
                (memory, _) ->
                        new AddOffsetsToTxnRequestData()
                                .setTransactionalId(memory.onWire(idOf(client)))
                                .setProducerId(memory.producer(client).id())
                                .setProducerEpoch(memory.producer(client).epoch())
                                .setGroupId(memory.onWire(group)));
    }

    private Step commitOffsets(
            String client,
            String group,
            String topic,
            List<Integer> partitions,
            Committer committer) {
        long offset = 10L + draw.below(10);
        return draw.groupStep(
                client,
                group,
                ApiKeys.TXN_OFFSET_COMMIT,
                (memory, version) -> {
                    var data =
                            new TxnOffsetCommitRequestTopic()
                                    .setName(memory.onWire(topic))
                                    .setTopicId(memory.topicId(topic));
                    for (int partition : partitions) {
                        data.partitions()
                                .add(
                                        new TxnOffsetCommitRequestPartition()
                                                .setPartitionIndex(partition)
                                                .setCommittedOffset(offset));
                    }
                    var member = (version >= 3 ? committer : Committer.NONE).in(memory, group);
                    return new TxnOffsetCommitRequestData()
                            .setTransactionalId(memory.onWire(idOf(client)))
                            .setProducerId(memory.producer(client).id())
                            .setProducerEpoch(memory.producer(client).epoch())
                            .setGroupId(memory.onWire(group))
                            .setMemberId(member.id())
                            .setGenerationIdOrMemberEpoch(member.epoch())
                            .setGroupInstanceId(member.instanceId())
                            .setTopics(List.of(data));
                });
    }

    /// Another request changes the offsets or their group before the transaction ends.
    List<Step> overlapOffsets() {
        var client = client();
        var group = draw.any("g", "h", "h");
        var topic = topic();
        var partitions = draw.partitions(topic);
        var steps = new ArrayList<>(sendOffsets(client, group, topic, partitions, Committer.NONE));
        switch (draw.below(5)) {
            case 0 -> steps.add(groups.deleteOffsets(group, topic, partitions));
            case 1 -> steps.add(groups.delete(List.of(group)));
            case 2 -> {
                steps.addAll(sendOffsets("v", group, topic, partitions, Committer.NONE));
                steps.add(end("v", true));
            }
            default -> steps.add(groups.commit("m", group, topic, partitions, Committer.NONE));
        }
        steps.add(end(client, draw.chance(0.8)));
        steps.add(groups.fetchOffsets(group, topic, partitions, Committer.NONE));
        return steps;
    }

    Step end() {
        return end(client(), draw.chance(0.65));
    }

    private Step end(String client, boolean commits) {
        return versioned(
                5,
                draw.transactionStep(
                        client,
                        idOf(client),
                        ApiKeys.END_TXN,
                        (memory, _) ->
                                new EndTxnRequestData()
                                        .setTransactionalId(memory.onWire(idOf(client)))
                                        .setProducerId(memory.producer(client).id())
                                        .setProducerEpoch(memory.producer(client).epoch())
                                        .setCommitted(commits)));
    }

    /// A producer commits, and begins its next transaction in the same topic.
    List<Step> consecutive() {
        var client = client();
        var topic = topic();
        var steps = new ArrayList<>(send(client, topic));
        steps.add(end(client, true));
        steps.addAll(send(client, topic));
        steps.add(draw.chance(0.5) ? describe() : list());
        return steps;
    }

    /// A transaction times out, its producer sends one more request, and then recovers.
    List<Step> timeOut() {
        var client = current;
        var topic = topic();
        var steps = new ArrayList<Step>();
        steps.add(init(client, TransactionTracker.SHORT_TIMEOUT_MS, false).exact());
        send(client, topic).forEach(step -> steps.add(step.exact().immediate()));
        steps.add(describe());
        steps.add(records.fetchCommitted(topic, draw.partitions(topic)));
        switch (draw.below(3)) {
            case 0 -> steps.addAll(send(client, topic));
            case 1 -> steps.addAll(sendOffsets(client, "h", topic, List.of(0), Committer.NONE));
            default -> steps.add(end(client, draw.chance(0.5)));
        }
        steps.add(init(client, TransactionTracker.LONG_TIMEOUT_MS, true));
        steps.add(init(client, TransactionTracker.LONG_TIMEOUT_MS, false).exact());
        return steps;
    }

    Step describe() {
        var ids = draw.any(List.of("x"), List.of("x"), List.of("x", "y"), List.of("none"));
        return draw.transactionStep(
                "admin",
                ids.getFirst(),
                ApiKeys.DESCRIBE_TRANSACTIONS,
                (memory, _) ->
                        new DescribeTransactionsRequestData()
                                .setTransactionalIds(ids.stream().map(memory::onWire).toList()));
    }

    Step list() {
        var states =
                draw.any(
                        List.<String>of(),
                        List.<String>of(),
                        List.of("Ongoing"),
                        List.of("Empty", "CompleteAbort", "nonsense"));
        var producers = draw.any(List.<String>of(), List.<String>of(), List.of("t"));
        long durationMs = draw.any(-1, -1, -1, 3_600_000);
        var pattern = draw.any(null, null, "", "[xz]", "(");
        // A mutated duration filter would make the response depend on timing.
        return draw.transactionStep(
                        "admin",
                        "x",
                        ApiKeys.LIST_TRANSACTIONS,
                        (memory, version) ->
                                new ListTransactionsRequestData()
                                        .setStateFilters(states)
                                        .setProducerIdFilters(
                                                producers.stream()
                                                        .map(client -> memory.producer(client).id())
                                                        .toList())
                                        .setDurationFilter(version >= 1 ? durationMs : -1)
                                        .setTransactionalIdPattern(
                                                version < 2 || pattern == null
                                                        ? null
                                                        : pattern.isEmpty()
                                                                ? ""
                                                                : memory.onWire(pattern)))
                .withMutation(0);
    }

    Step fetch() {
        var topic = topic();
        return records.fetchCommitted(topic, draw.partitions(topic));
    }

    Step fetchOffsets() {
        var topic = topic();
        return groups.fetchOffsets(
                draw.any("g", "h"), topic, draw.partitions(topic), Committer.NONE);
    }

    Step describeProducers() {
        var topic = topic();
        return admin.describeProducers(topic, draw.partitions(topic));
    }
}
