package io.moldau.chaos.link;

import static io.moldau.chaos.link.LinkedCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.run.TopicFixtures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/// One random migration of two applications, and what their clients must see.
///
/// Whenever a command reports success, the destination must match the model. A command may fail
/// only for a reason that the model knows.
final class MigrationModel {
    private static final int STEPS = 24;
    private static final String RETENTION = "retention.ms";
    private static final long NO_OFFSET = -1;

    private enum Phase {
        COPYING,
        PROMOTED,
        REVERSING,
        RETURNED
    }

    /// An application with one topic, user and group of the same name. A second group reads the
    /// topic and never leaves Kafka.
    private static final class App {
        final String name;
        final AclBinding acl;
        final List<String> records = new ArrayList<>();
        Phase phase = Phase.COPYING;
        long endOffset;
        long offset = NO_OFFSET;
        long stayingOffset = NO_OFFSET;
        boolean hasAccess;
        String retentionMs = "604800000";

        /// True after a change that the link does not write back.
        boolean mayDiverge;

        App(String name) {
            this.name = name;
            this.acl = LinkedCluster.allow(name, AclOperation.READ, ResourceType.TOPIC, name);
        }

        String stayingGroup() {
            return name + "-staying";
        }

        boolean usesMoldau() {
            return phase == Phase.PROMOTED || phase == Phase.REVERSING;
        }
    }

    private final LinkedCluster kafka;
    private final LinkedCluster moldau;
    private final Random random;
    private final String link;
    private final List<App> apps;
    private final List<String> trace = new ArrayList<>();
    private boolean isPaused;

    MigrationModel(LinkedCluster kafka, LinkedCluster moldau, long seed) {
        this.kafka = kafka;
        this.moldau = moldau;
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.link = "seed" + seed;
        this.apps = List.of(new App(link + "-a"), new App(link + "-b"));
    }

    void run() throws Exception {
        try {
            for (var app : apps) {
                TopicFixtures.create(kafka.bootstrap(), app.name, 1);
                produce(app);
                commit(app);
                commitStayingGroup(app);
                toggleAccess(app);
            }
            createLink();
            for (int i = 0; i < STEPS; i++) {
                step(apps.get(random.nextInt(apps.size())));
            }
            for (var app : apps) {
                advance(app);
            }
            for (var app : apps) {
                assertState(app, homeOf(app));
            }
        } finally {
            System.out.println(String.join("\n", trace));
            cleanUp();
        }
    }

    private void step(App app) throws Exception {
        switch (random.nextInt(15)) {
            case 0 -> produce(app);
            case 1 -> transact(app, random.nextBoolean());
            case 2, 3 -> commit(app);
            case 4 -> commitStayingGroup(app);
            case 5 -> deleteGroup(app);
            case 6 -> toggleAccess(app);
            case 7 -> changeRetention(app);
            case 8 -> setPaused(!isPaused);
            case 9 -> rehearse(app);
            case 10 -> verify(app);
            case 11 -> revokeInKafka(app);
            default -> advance(app);
        }
    }

    private LinkedCluster homeOf(App app) {
        return app.usesMoldau() ? moldau : kafka;
    }

    private void log(App app, String step) {
        trace.add("%s (%s): %s".formatted(app.name, app.phase, step));
    }

    private void produce(App app) throws Exception {
        log(app, "produce");
        try (var producer = homeOf(app).producer()) {
            for (int i = 0; i < 3; i++) {
                app.records.add(send(producer, app));
            }
        }
    }

    private void transact(App app, boolean commits) throws Exception {
        log(app, commits ? "commit a transaction" : "abort a transaction");
        try (var producer = homeOf(app).beginTransaction(app.name)) {
            var record = send(producer, app);
            if (commits) {
                producer.commitTransaction();
                app.records.add(record);
            } else {
                producer.abortTransaction();
            }
        }
        // The marker is written after the response.
        var partition = new TopicPartition(app.name, 0);
        try (var admin = homeOf(app).admin()) {
            eventually()
                    .pollDelay(Duration.ZERO)
                    .until(() ->
                            admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                                            .partitionResult(partition)
                                            .get()
                                            .offset()
                                    > app.endOffset);
        }
    }

    private String send(KafkaProducer<String, String> producer, App app) throws Exception {
        var value = "v" + random.nextInt();
        long offset = producer.send(new ProducerRecord<>(app.name, value)).get().offset();
        app.endOffset = offset + 1;
        return offset + "=" + value;
    }

    private void commit(App app) throws Exception {
        long offset = random.nextLong(app.endOffset + 1);
        log(app, "commit offset " + offset);
        homeOf(app).commit(app.name, app.name, offset);
        app.mayDiverge |= app.usesMoldau() && offset < app.offset;
        app.offset = offset;
    }

    private void commitStayingGroup(App app) throws Exception {
        app.stayingOffset = random.nextInt(4);
        log(app, "commit the staying group's offset " + app.stayingOffset);
        kafka.commit(app.stayingGroup(), app.name, app.stayingOffset);
    }

    private void deleteGroup(App app) throws Exception {
        if (!app.usesMoldau() && app.offset != NO_OFFSET) {
            log(app, "delete the group");
            try (var admin = kafka.admin()) {
                admin.deleteConsumerGroups(List.of(app.name)).all().get();
            }
            app.offset = NO_OFFSET;
        }
    }

    private void toggleAccess(App app) throws Exception {
        app.hasAccess = !app.hasAccess;
        log(app, app.hasAccess ? "grant" : "revoke");
        homeOf(app).setAcl(app.acl, app.hasAccess);
        app.mayDiverge |= app.usesMoldau();
    }

    private void revokeInKafka(App app) throws Exception {
        if (app.usesMoldau()) {
            log(app, "revoke in Kafka");
            kafka.setAcl(app.acl, false);
            app.mayDiverge = true;
        }
    }

    private void changeRetention(App app) {
        log(app, "change the retention");
        app.retentionMs = Long.toString(Long.parseLong(app.retentionMs) + 1);
        homeOf(app).set(app.name, RETENTION, app.retentionMs);
        app.mayDiverge |= app.usesMoldau();
    }

    private void createLink() {
        command("create", " --topics %s-.* --from %s".formatted(link, kafka.bootstrap()), false);
        command("status", " --wait", false);
        isPaused = false;
    }

    private void setPaused(boolean pauses) {
        if (isPaused != pauses) {
            command(pauses ? "pause" : "resume", "", false);
            isPaused = pauses;
        }
    }

    private void rehearse(App app) throws Exception {
        if (apps.stream().allMatch(each -> each.phase == Phase.COPYING)) {
            command("delete", " --delete-topics", false);
            toggleAccess(app);
            createLink();
        }
    }

    private void verify(App app) throws Exception {
        if (app.phase == Phase.COPYING
                && command("verify", " --wait 60 --topics " + app.name, isPaused)) {
            assertState(app, moldau);
        }
    }

    private void advance(App app) throws Exception {
        setPaused(false);
        var topics = " --topics " + app.name;
        switch (app.phase) {
            case COPYING -> {
                command("promote", " --idle 0" + topics, false);
                assertState(app, moldau);
                app.phase = Phase.PROMOTED;
            }
            case PROMOTED -> {
                command("reverse", topics, false);
                app.phase = Phase.REVERSING;
            }
            case REVERSING -> {
                if (command("reverse", " --finish" + topics, app.mayDiverge)) {
                    app.phase = Phase.RETURNED;
                    assertState(app, kafka);
                }
            }
            case RETURNED -> {}
        }
    }

    /// Returns true if the command has succeeded.
    private boolean command(String verb, String options, boolean mayFail) {
        var line = "link %s %s%s".formatted(verb, link, options);
        var output = moldau.attempt(line);
        trace.add(line + ": status " + output.status());
        assertThat(output.status() == 0 || mayFail).as("%s: %s", line, output.text()).isTrue();
        return output.status() == 0;
    }

    private void assertState(App app, LinkedCluster cluster) throws Exception {
        assertThat(cluster.values(app.name))
                .as("records when %s", app.phase)
                .isEqualTo(app.records);
        assertThat(cluster.committed(app.name, app.name))
                .as("offset when %s", app.phase)
                .isEqualTo(app.offset);
        assertThat((app.usesMoldau() ? kafka : cluster).committed(app.stayingGroup(), app.name))
                .as("staying offset when %s", app.phase)
                .isEqualTo(app.stayingOffset);
        assertThat(cluster.acls().contains(app.acl))
                .as("access when %s", app.phase)
                .isEqualTo(app.hasAccess);
        assertThat(cluster.setting(app.name, RETENTION))
                .as("retention when %s", app.phase)
                .isEqualTo(app.retentionMs);
    }

    private void cleanUp() throws Exception {
        command("delete", " --delete-topics", true);
        for (var cluster : List.of(kafka, moldau)) {
            try (var admin = cluster.admin()) {
                admin.deleteAcls(List.of(AclBindingFilter.ANY)).all().get();
                admin.deleteTopics(admin.listTopics().names().get()).all().get();
            }
        }
    }
}
