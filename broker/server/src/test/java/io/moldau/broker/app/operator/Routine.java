package io.moldau.broker.app.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.app.operator.ModelTopic.Entry;
import io.moldau.broker.app.operator.ModelTopic.Kind;
import io.moldau.broker.app.operator.Site.Backup;
import io.moldau.cli.CommandResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// The correct steps of an operator and an application. Each must succeed, unless it says
/// otherwise, and changes the model.
final class Routine {
    private final Site site;
    private long lastTimestampMs;

    Routine(Site site) {
        this.site = site;
    }

    void create(String name, Kind kind, int replicas) {
        site.command("topics create %s -p 1 -r %s%s", name, replicas, kind.options);
        site.topics.put(name, ModelTopic.empty(name, kind));
    }

    /// Deletes a topic, and creates it again unless it is to be restored.
    void delete(String name, boolean createsAgain) {
        var kind = site.topics.remove(name).kind();
        site.command("topics delete %s", name);
        site.clients.assertTopics(site.topics.keySet());
        if (createsAgain) {
            create(name, kind, 1);
        }
    }

    /// Each acknowledged record has the next offset. Returns the values.
    List<String> produce(String name, int count) throws Exception {
        var values = new ArrayList<String>();
        for (int i = 0; i < count; i++) {
            var topic = site.topics.get(name);
            var entry =
                    new Entry(
                            topic.endOffset(),
                            RecordFiles.value(site.nextNumber()),
                            timestampMs(topic),
                            name);
            site.note("produce %s to %s", entry, name);
            assertThat(site.clients.produce(name, entry.value(), entry.timestampMs()))
                    .as("the acknowledged offset")
                    .isEqualTo(entry.offset());
            site.topics.put(name, topic.append(entry));
            values.add(entry.value());
        }
        return values;
    }

    private long timestampMs(ModelTopic topic) {
        Patience.until("the clock advances", () -> System.currentTimeMillis() > lastTimestampMs);
        lastTimestampMs = System.currentTimeMillis();
        if (topic.kind() == Kind.BACKFILLED) {
            return lastTimestampMs - Duration.ofHours(2).toMillis();
        }
        if (site.oneIn(40)) {
            site.note("the producer's clock is 50 minutes ahead");
            return lastTimestampMs + Duration.ofMinutes(50).toMillis();
        }
        return lastTimestampMs;
    }

    void trim(String name) {
        var topic = site.topics.get(name);
        if (!topic.entries().isEmpty()) {
            long offset = site.any(topic.entries()).offset() + 1;
            site.command("topics trim %s --before %s --execute", name, offset);
            site.topics.put(name, topic.from(offset));
        }
    }

    /// Moves the only replica to the other node, or swaps the order of two.
    void move(String name) {
        if (site.cluster.size() > 1) {
            var nodes =
                    site.cluster.image().partition(name, 0).replicas().stream()
                            .map(id -> Integer.toString(3 - id))
                            .toList();
            site.command("partitions move %s 0 --to %s", name, String.join(",", nodes));
        }
    }

    void backUp() {
        var backup = addBackup(site.command("backup create --format json"));
        site.verify(backup, site.any(site.cluster.machines())).assertSuccess();
    }

    /// Adds the backup that `backup create` has reported to the model.
    Backup addBackup(String json) {
        var backup = new Backup(field(json, "id"), new TreeMap<>(site.topics));
        site.backups.add(backup);
        return backup;
    }

    void deleteBackup(Backup backup) {
        site.awaitInheritedCopies();
        site.command("backup delete %s", backup.id());
        site.backups.remove(backup);
    }

    /// Restores a topic from a named backup or from the latest one. Returns its name, or null.
    String restore(Backup backup, String name) {
        var latest =
                site.backups.reversed().stream()
                        .filter(each -> each.topics().containsKey(name))
                        .findFirst();
        boolean isImplied =
                site.oneIn(2)
                        && latest.orElseThrow().equals(backup)
                        && !backup.topics().get(name).entries().isEmpty();
        var target = targetFor(name);
        var result =
                site.attempt(
                        "backup restore --topic %s --as %s%s",
                        name, target, isImplied ? "" : " --backup " + backup.id());
        if (result.status() != 0 && site.damagedBackups.contains(backup.id())) {
            return null;
        }
        result.assertSuccess();
        return addRestored(backup.topics().get(name).named(target));
    }

    /// Restores a topic as it was when one of a backup's records had been written. The command
    /// chooses the backup. Returns the topic's name, or null.
    String restoreUntil(Backup backup, String name) {
        var topic = backup.topics().get(name);
        var candidates =
                topic.until(System.currentTimeMillis()).entries().stream()
                        .filter(entry -> entry.writtenTo().equals(name))
                        .toList();
        if (candidates.isEmpty()
                || topic.kind() == Kind.BACKFILLED
                || !site.damagedBackups.isEmpty()) {
            return null;
        }
        var last = site.any(candidates);
        var target = targetFor(name);
        site.note("choose the time of %s", last);
        var chosenId =
                field(
                        site.command(
                                "backup restore --topic %s --as %s --until %s --format json",
                                name, target, last.timestampMs()),
                        "backup");
        var chosen = site.backups.stream().filter(each -> each.id().equals(chosenId)).findAny();
        var restored = chosen.orElseThrow().topics().get(name).until(last.timestampMs());
        assertThat(restored.entries()).as("%s in the backup %s", name, chosenId).contains(last);
        return addRestored(restored.named(target));
    }

    /// Restores a topic with a retention of an hour. If that deletes records, the command must
    /// refuse or warn.
    void restoreWithShortRetention(Backup backup, String name) {
        var topic = backup.topics().get(name);
        var target = "short-" + site.nextNumber();
        var result =
                site.attempt(
                        "backup restore --topic %s --as %s --backup %s --topic-config retention.ms=1h",
                        name, target, backup.id());
        boolean expires = topic.kind() == Kind.BACKFILLED && !topic.entries().isEmpty();
        if (expires && result.text().contains("retention")) {
            if (result.status() == 0) {
                site.command("topics delete %s", target);
            }
        } else if (result.status() == 0 || !site.damagedBackups.contains(backup.id())) {
            result.assertSuccess();
            Patience.holds(() -> site.clients.assertRecords(List.of(topic.named(target))));
            site.command("topics delete %s", target);
        }
    }

    private String targetFor(String name) {
        return site.topics.containsKey(name) ? "copy-" + site.nextNumber() : name;
    }

    private String addRestored(ModelTopic topic) {
        site.topics.put(topic.name(), topic);
        site.clients.assertRecords(List.of(topic));
        return topic.name();
    }

    /// The cluster is lost, and a restored one with the same store replaces it.
    void restoreCluster(Backup backup) throws Exception {
        site.note("lose the cluster, and restore %s", backup.id());
        var clusterId = site.cluster.image().clusterId();
        site.close();
        site.cluster =
                new OperatedCluster(
                        site.newDirectory("cluster"),
                        1 + site.random.nextInt(2),
                        site.store,
                        site.keys);
        site.clients = new KafkaClients(site.cluster.bootstrap());
        var machine = site.cluster.machine(1);
        CommandResult.of(
                        "restore --dry-run --data %s --from %s --source-cluster=%s --backup %s --key-file %s"
                                .formatted(
                                        machine.data(),
                                        site.store.toUri(),
                                        clusterId,
                                        backup.id(),
                                        machine.keyFile()))
                .assertSuccess();
        site.cluster.restore(site.store, clusterId, backup.id());
        site.topics.clear();
        site.topics.putAll(backup.topics());
        site.backups.clear();
        site.damagedBackups.clear();
        site.assertTopics();
    }

    /// Follows the documented steps.
    void rotateKey(String key) throws Exception {
        site.note("rotate the key on every node");
        site.keys.add(key);
        writeKeys();
        site.keys.addFirst(site.keys.removeLast());
        writeKeys();
    }

    private void writeKeys() throws Exception {
        for (var machine : site.cluster.machines()) {
            machine.writeKeys(site.keys);
        }
    }

    private static String field(String json, String name) {
        var field = Pattern.compile("\"" + name + "\":\"([^\"]+)\"").matcher(json);
        assertThat(field.find()).as("%s in %s", name, json).isTrue();
        return field.group(1);
    }
}
