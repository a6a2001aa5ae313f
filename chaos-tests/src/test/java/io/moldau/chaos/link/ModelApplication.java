package io.moldau.chaos.link;

import static io.moldau.chaos.link.LinkedCluster.eventually;

import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/// An application with one topic, user and group of the same name, and what its clients must see. A
/// second group never leaves Kafka, and a third may move before the topic.
final class ModelApplication {
    private static final String RETENTION = "retention.ms";
    private static final long RETENTION_MS_DEFAULT = 604_800_000;
    private static final long NO_OFFSET = -1;

    enum Phase {
        COPYING,
        PROMOTED,
        REVERSING,
        RETURNED
    }

    final String name;
    final boolean isReplicated;
    Phase phase = Phase.COPYING;

    /// The findings that the operator expects at the next cutover, and accepts.
    final Set<String> acceptable = new TreeSet<>();

    private final ModelSource source;
    private final LinkedCluster kafka;
    private final LinkedCluster moldau;
    private final Random random;
    private final AclBinding acl;
    private final NavigableMap<Long, String> records = new TreeMap<>();
    private long endOffset;
    private long promotedEndOffset;
    private long moldauStartOffset;
    private long offset;
    private long stayingOffset;
    private boolean hasEarlyGroup;
    private boolean hasAccess;
    private long retentionMs;

    ModelApplication(
            String name,
            boolean isReplicated,
            ModelSource source,
            LinkedCluster moldau,
            Random random) {
        this.name = name;
        this.isReplicated = isReplicated;
        this.source = source;
        this.kafka = source.cluster();
        this.moldau = moldau;
        this.random = random;
        this.acl = LinkedCluster.allow(name, AclOperation.READ, ResourceType.TOPIC, name);
        if (isReplicated) {
            acceptable.add("settings:replication.factor:" + name);
        }
    }

    private String stayingGroup() {
        return name + "-stays";
    }

    private String earlyGroup() {
        return name + "-early";
    }

    private boolean usesMoldau() {
        return phase == Phase.PROMOTED || phase == Phase.REVERSING;
    }

    LinkedCluster home() {
        return usesMoldau() ? moldau : kafka;
    }

    void log(String step) {
        System.out.printf("%s (%s): %s%n", name, phase, step);
    }

    void createTopic() throws Exception {
        source.createTopic(name, isReplicated);
        retentionMs = RETENTION_MS_DEFAULT;
        produce("all");
        commit();
        commitStayingGroup();
    }

    void deleteTopic() throws Exception {
        log("delete the topic");
        kafka.admin().deleteTopics(List.of(name)).all().get();
        for (var group : List.of(name, stayingGroup(), earlyGroup())) {
            eventually().until(() -> kafka.committed(group, name) == NO_OFFSET);
        }
        source.awaitMetadata();
        records.clear();
    }

    void produce(String acks) throws Exception {
        log("produce with acks=" + acks);
        try (var producer = home().producer("acks", acks)) {
            for (int i = 0; i < 3; i++) {
                send(producer, true);
            }
        }
    }

    void transact(boolean commits) throws Exception {
        log(commits ? "commit a transaction" : "abort a transaction");
        try (var producer = home().beginTransaction(name)) {
            send(producer, commits);
            if (commits) {
                producer.commitTransaction();
            } else {
                producer.abortTransaction();
            }
        }
        endOffset++; // The marker is written after the response.
        awaitStable();
    }

    void awaitStable() {
        eventually().until(() -> home().stableOffset(name) >= endOffset);
    }

    private void send(KafkaProducer<String, String> producer, boolean isVisible) throws Exception {
        var value = "v" + random.nextInt(1000);
        long written = producer.send(new ProducerRecord<>(name, value)).get().offset();
        endOffset = written + 1;
        if (isVisible) {
            records.put(written, written + "=" + value);
        }
    }

    /// Advances or resets the group.
    void commit() throws Exception {
        offset = random.nextLong(endOffset + 1);
        log("commit offset " + offset);
        home().commit(name, name, offset);
    }

    /// Begins a transaction with only an offset. Closing the result commits it.
    AutoCloseable beginCommit() {
        offset = endOffset;
        log("begin a transaction with offset " + offset);
        var cluster = home();
        var producer = cluster.beginTransaction(name);
        cluster.sendOffset(producer, name, name, offset);
        return () -> {
            try (producer) {
                producer.commitTransaction();
            }
            eventually().until(() -> cluster.committed(name, name) == offset);
        };
    }

    void commitStayingGroup() throws Exception {
        stayingOffset = random.nextInt(4);
        log("commit the staying group's offset " + stayingOffset);
        kafka.commit(stayingGroup(), name, stayingOffset);
    }

    void moveEarlyGroup() throws Exception {
        if (phase == Phase.COPYING) {
            log("move a group before the topic");
            moldau.commit(earlyGroup(), name, 2);
            kafka.commit(earlyGroup(), name, 1);
            hasEarlyGroup = true;
            acceptable.add("offsets:ahead:" + earlyGroup());
        }
    }

    void deleteGroup() throws Exception {
        if (!usesMoldau() && offset != NO_OFFSET) {
            log("delete the group");
            kafka.admin().deleteConsumerGroups(List.of(name)).all().get();
            offset = NO_OFFSET;
        }
    }

    void toggleAccess() throws Exception {
        hasAccess = !hasAccess;
        log(hasAccess ? "grant" : "revoke");
        home().setAcl(acl, hasAccess);
        source.awaitMetadata();
    }

    void revokeInKafka() throws Exception {
        if (usesMoldau()) {
            log("revoke in Kafka");
            kafka.setAcl(acl, false);
            source.awaitMetadata();
        }
    }

    void changeRetention() throws Exception {
        log("change the retention");
        home().set(name, RETENTION, Long.toString(++retentionMs));
        source.awaitMetadata();
    }

    /// Does what retention does when the way back starts late.
    void expireRecords() throws Exception {
        if (phase == Phase.PROMOTED) {
            produce("all");
            moldauStartOffset = endOffset - 1;
            log("delete the records before " + moldauStartOffset);
            moldau.deleteRecords(name, moldauStartOffset);
            acceptable.add("records:deleted:" + name);
        }
    }

    /// Waits until the link has created the topic and the ACL.
    void awaitCopy() {
        eventually()
                .until(() ->
                        moldau.admin().listTopics().names().get().contains(name)
                                && (!hasAccess || moldau.acls().contains(acl)));
    }

    void onCopyDeleted() {
        hasEarlyGroup = false;
        acceptable.remove("offsets:ahead:" + earlyGroup());
    }

    void onCutover() {
        phase = phase == Phase.COPYING ? Phase.PROMOTED : Phase.RETURNED;
        promotedEndOffset = endOffset;
        acceptable.clear();
    }

    void onAccepted(String finding) {
        if (finding.startsWith("records:")) {
            records.subMap(promotedEndOffset, moldauStartOffset).clear();
        }
    }

    /// Repeats in Kafka a change that the link does not write back. Returns false if the finding
    /// names no such change.
    boolean repair(String finding) throws Exception {
        if (phase != Phase.REVERSING) {
            return false;
        }
        var retention = Long.toString(retentionMs);
        if (finding.equals("offsets:ahead:" + name) && kafka.committed(name, name) > offset) {
            kafka.commit(name, name, offset);
        } else if (finding.equals((hasAccess ? "acls:only-here:" : "acls:only-source:") + name)
                && kafka.acls().contains(acl) != hasAccess) {
            kafka.setAcl(acl, hasAccess);
        } else if (finding.equals("settings:retention.ms:" + name)
                && !kafka.setting(name, RETENTION).equals(retention)) {
            kafka.set(name, RETENTION, retention);
        } else {
            return false;
        }
        log("repair " + finding);
        source.awaitMetadata();
        return true;
    }

    private record Observation(String what, Object actual, Object expected) {}

    /// Describes where clients of the cluster see something else than the model.
    List<String> differences(LinkedCluster cluster) throws Exception {
        var retained = records.tailMap(cluster.equals(moldau) ? moldauStartOffset : 0);
        return Stream.of(
                        new Observation(
                                "records", cluster.values(name), List.copyOf(retained.values())),
                        new Observation("offset", cluster.committed(name, name), offset),
                        new Observation(
                                "staying offset",
                                (phase == Phase.COPYING ? cluster : kafka)
                                        .committed(stayingGroup(), name),
                                stayingOffset),
                        new Observation(
                                "early offset",
                                hasEarlyGroup ? cluster.committed(earlyGroup(), name) : 2,
                                2L),
                        new Observation("access", cluster.acls().contains(acl), hasAccess),
                        new Observation(
                                RETENTION,
                                cluster.setting(name, RETENTION),
                                Long.toString(retentionMs)),
                        new Observation(
                                "minimum ISR",
                                cluster.setting(name, "min.insync.replicas"),
                                ModelSource.MIN_ISR))
                .filter(each -> !each.actual().equals(each.expected()))
                .map(each ->
                        "%s has %s %s instead of %s"
                                .formatted(name, each.what(), each.actual(), each.expected()))
                .toList();
    }
}
