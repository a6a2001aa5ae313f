package io.moldau.broker.app.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.app.operator.ModelTopic.Entry;
import io.moldau.broker.app.operator.ModelTopic.Kind;
import io.moldau.broker.app.operator.Site.Backup;
import io.moldau.broker.backup.format.BackupKeys;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// An operator's mistakes, and changes of the store. Each ends with the documented remedy, after
/// which every step must succeed again. Until then a command may fail, but must not report a false
/// success.
final class Incidents {
    private static final Pattern SKIP_RANGE = Pattern.compile("--skip-range \\S+:(\\d+)-(\\d+)");

    private final Site site;
    private final Routine routine;

    Incidents(Site site, Routine routine) {
        this.site = site;
        this.routine = routine;
    }

    /// Something other than the cluster deletes an object.
    void loseObject() throws Exception {
        var topic = settledTieredTopic();
        var objects = RecordFiles.byFile(site.objects());
        var lost =
                site.any(
                        objects.keySet().stream()
                                .sorted(
                                        Comparator.comparing((Path file) ->
                                                objects.get(file) + file.getFileName().toString()))
                                .toList());
        site.note("lose %s, with %s", lost.getFileName(), objects.get(lost));
        var saved = Files.move(lost, site.newDirectory("lost").resolve("object"));
        site.backups.stream().map(Backup::id).forEach(site.damagedBackups::add);

        if (lost.toString().endsWith(".records")) {
            restoreWithout(objects.get(lost));
            routine.backUp();
            return;
        }
        tryToBackUp()
                .ifPresent(backup -> site.verify(backup, site.cluster.machine(1)).assertSuccess());
        restoreWithout(objects.get(lost));
        site.note("put the object back");
        Files.createDirectories(lost.getParent());
        Files.move(saved, lost, StandardCopyOption.ATOMIC_MOVE);
        routine.produce(topic, 1);
        site.awaitUploads(topic);
    }

    /// Restores a topic that may need lost records. If the command refuses, it must name the ranges
    /// to skip, and those may have only lost records.
    private void restoreWithout(List<String> lost) {
        for (var backup : site.backups) {
            for (var topic : backup.topics().values()) {
                if (topic.entries().stream().map(Entry::value).anyMatch(lost::contains)) {
                    restoreWithout(lost, backup, topic.name());
                    return;
                }
            }
        }
    }

    private void restoreWithout(List<String> lost, Backup backup, String name) {
        var topic = backup.topics().get(name);
        var target = "rest-" + site.nextNumber();
        var restore =
                "backup restore --topic %s --as %s --backup %s"
                        .formatted(name, target, backup.id());
        var entries = new ArrayList<>(topic.entries());
        var result = site.attempt("%s", restore);
        if (result.status() != 0) {
            var ranges = SKIP_RANGE.matcher(result.text()).results().toList();
            assertThat(ranges).as("the ranges in: %s", result.text()).isNotEmpty();
            for (var range : ranges) {
                long from = Long.parseLong(range.group(1));
                long to = Long.parseLong(range.group(2));
                entries.removeIf(entry ->
                        lost.contains(entry.value())
                                && from <= entry.offset()
                                && entry.offset() <= to);
            }
            site.command(
                    "%s %s",
                    restore,
                    ranges.stream()
                            .map(MatchResult::group)
                            .distinct()
                            .collect(Collectors.joining(" ")));
        }
        site.clients.assertRecords(
                List.of(new ModelTopic(target, topic.kind(), entries, topic.endOffset())));
        site.command("topics delete %s", target);
    }

    /// One node encrypts with a key that the other lacks.
    void rotateKeyOnOneNode() throws Exception {
        var machine = site.any(site.cluster.machines());
        var key = site.newKey();
        var keys = new ArrayList<>(site.keys);
        keys.addFirst(key);
        site.note("put a new key first on node %s only", machine.id());
        machine.writeKeys(keys);

        var backup = tryToBackUp();
        if (backup.isPresent()) {
            Patience.until(
                    "every node's keys open the backup, or cluster health says that they differ",
                    () ->
                            site.cluster.storeProblems().contains("key")
                                    || site.cluster.machines().stream()
                                            .allMatch(each ->
                                                    site.verify(backup.get(), each).status() == 0));
        }
        routine.rotateKey(key);
    }

    /// One node has a directory of its own instead of the shared one.
    void useUnsharedDirectory() throws Exception {
        var topic = settledTieredTopic();
        var machine = site.any(site.cluster.machines());
        changeStore(machine, site.newDirectory("unshared"));

        var values = routine.produce(topic, 3);
        Patience.until(
                "cluster health reports the store",
                () -> {
                    site.assertReplicasHave(topic, values);
                    return !site.cluster.storeProblems().isEmpty();
                });
        Patience.holds(() -> site.assertReplicasHave(topic, values));

        changeStore(machine, site.store);
        site.awaitUploads(topic);
    }

    /// The operator copies the store and changes the URL node by node, copies again only if
    /// `cluster health` reports a problem, and discards the old store.
    void copyStore() throws Exception {
        var topic = settledTieredTopic();
        var old = site.store;
        site.store = site.newDirectory("store");
        site.note("copy the store");
        RecordFiles.copy(old, site.store);
        var machines = site.cluster.machines();
        for (var machine : site.oneIn(2) ? machines : machines.reversed()) {
            if (!site.oneIn(3)) {
                var values = routine.produce(topic, 2);
                Patience.until(
                        "the records are uploaded, or cluster health reports the store",
                        () -> site.isUploaded(topic) || !site.cluster.storeProblems().isEmpty());
                Patience.holds(() -> site.assertReplicasHave(topic, values));
            }
            changeStore(machine, site.store);
        }

        routine.produce(topic, 2);
        Patience.until(
                "uploads continue without a problem",
                () -> {
                    boolean isUploaded = site.isUploaded(topic);
                    if (site.cluster.storeProblems().isEmpty()) {
                        return isUploaded;
                    }
                    RecordFiles.copy(old, site.store);
                    return false;
                });
        discard(old);
    }

    /// `moldau remote move` runs while records are produced.
    void moveStore() throws Exception {
        var topic = tieredTopic();
        site.awaitInheritedCopies();
        var old = site.store;
        var next = site.newDirectory("store");
        site.note("restart with remote.storage.next.url");
        site.cluster.close();
        for (var machine : site.cluster.machines()) {
            machine.settings().put("remote.storage.next.url", next.toUri().toString());
        }
        site.cluster.start();

        site.note("remote move");
        var move =
                CompletableFuture.supplyAsync(
                        () -> site.cluster.run("remote move"), Thread.ofPlatform()::start);
        for (int i = 0; i < 6; i++) {
            routine.produce(topic, 1);
            Patience.until(
                    "an upload or the end of the move",
                    () -> move.isDone() || site.isUploaded(topic));
        }
        Patience.until("the move has ended", move::isDone);
        move.join().assertSuccess();

        site.store = next;
        discard(old);
        site.assertTopics();
        for (var machine : site.cluster.machines()) {
            machine.settings().remove("remote.storage.next.url");
            machine.setStore(next);
        }
        site.note("restart with the new remote.storage.url");
        site.cluster.close();
        site.cluster.start();
    }

    /// A cluster is started from copies of the disks that lack the original's latest uploads, and
    /// is used for a rehearsal.
    void cloneCluster() throws Exception {
        var topic = settledTieredTopic();
        site.note("copy the disks");
        site.cluster.close();
        try (var clone = site.cluster.copyDisks(site.newDirectory("clone"))) {
            site.cluster.start();
            routine.produce(topic, 3);
            site.awaitUploads(topic);
            site.awaitErasure();
            var objects = site.objects();
            var needed = RecordFiles.valuesIn(objects);
            Site.Action assertIntact =
                    () ->
                            assertThat(RecordFiles.valuesIn(objects))
                                    .as("the original's records")
                                    .containsAll(needed);
            if (clone.size() > 1) {
                site.note("stop the original");
                site.cluster.close();
            }

            site.note("start the clone");
            clone.start();
            var rehearsal =
                    site.any(
                                    List.of(
                                            "topics delete ",
                                            "topics empty --execute ",
                                            "topics describe "))
                            + topic;
            site.note("in the clone: %s", rehearsal);
            var _ = clone.run(rehearsal);
            Patience.until(
                    "the clone's cluster health reports the store",
                    () -> {
                        assertIntact.run();
                        return !clone.storeProblems().isEmpty();
                    });
            Patience.holds(assertIntact);
            site.note("stop the clone");
        }
        // In one process, an original that kept running commits nothing after the clone's stop.
        site.cluster.close();
        site.cluster.start();
        site.command("remote take-over --yes");
        routine.produce(topic, 1);
        site.awaitUploads(topic);
    }

    /// Returns the backup if the command reports success. Cancels it after a failed attempt, and
    /// deletes it if it is incomplete.
    private Optional<Backup> tryToBackUp() {
        site.note("try backup create");
        long lastNumber =
                site.cluster.image().backups().byNumber().keySet().stream().reduce(0L, Math::max);
        var creation =
                CompletableFuture.supplyAsync(
                        () -> site.cluster.run("backup create --format json"),
                        Thread.ofPlatform()::start);
        Patience.until(
                "backup create has ended",
                () -> {
                    if (site.cluster.image().backups().state().getRequest().getFailures() > 0) {
                        site.attempt("backup cancel");
                    }
                    return creation.isDone();
                });
        var result = creation.join();
        site.note("its exit status is %s", result.status());
        if (result.status() == 0) {
            return Optional.of(routine.addBackup(result.text()));
        }
        for (var listed : site.cluster.image().backups().byNumber().values()) {
            var id = BackupKeys.idOf(listed);
            if (listed.getNumber() > lastNumber) {
                site.command("backup delete %s", id);
            }
        }
        return Optional.empty();
    }

    private void changeStore(OperatedCluster.Machine machine, Path store) {
        site.note("restart node %s with %s", machine.id(), store.getFileName());
        machine.setStore(store);
        site.cluster.restart(machine);
    }

    private void discard(Path store) throws Exception {
        site.note("discard %s", store.getFileName());
        Files.move(store, site.newDirectory("discarded").resolve("store"));
    }

    private String tieredTopic() {
        var names =
                site.topics.values().stream()
                        .filter(ModelTopic::isTiered)
                        .map(ModelTopic::name)
                        .toList();
        if (!names.isEmpty()) {
            return site.any(names);
        }
        var name = "tiered-" + site.nextNumber();
        routine.create(name, Kind.TIERED, site.cluster.size());
        return name;
    }

    /// Returns a tiered topic that has objects, when no copy or deletion is pending.
    private String settledTieredTopic() throws Exception {
        var topic = tieredTopic();
        routine.produce(topic, 2);
        site.awaitUploads(topic);
        site.awaitInheritedCopies();
        site.awaitErasure();
        return topic;
    }
}
