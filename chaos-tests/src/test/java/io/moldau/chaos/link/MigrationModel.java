package io.moldau.chaos.link;

import static io.moldau.chaos.link.LinkedCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.link.LinkedCluster.Output;
import io.moldau.chaos.link.ModelApplication.Phase;
import io.moldau.cli.common.ExitStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/// One random migration of two applications by an operator.
///
/// Whenever a command reports success, the destination must match the [ModelApplication]. A command
/// may fail only for a reason that the model knows. The operator accepts only findings that a
/// failed command has named, so the steps also run on versions without `--accept`.
final class MigrationModel {
    private static final int STEPS = 24;

    /// One in this many sequences stops a broker, whose restart takes longer than a sequence.
    private static final int SEQUENCES_PER_OUTAGE = 8;

    private static final Pattern SUGGESTION = Pattern.compile("add --accept (\\S+)");

    private final ModelSource source;
    private final LinkedCluster moldau;
    private final Random random;
    private final String link;
    private final List<ModelApplication> apps = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private boolean isOutageDue;
    private boolean isPaused;

    MigrationModel(ModelSource source, LinkedCluster moldau, long seed) {
        this.source = source;
        this.moldau = moldau;
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.link = "seed" + seed;
        this.isOutageDue = seed % SEQUENCES_PER_OUTAGE == 1;
        for (var suffix : List.of("-a", "-b")) {
            apps.add(
                    new ModelApplication(
                            link + suffix,
                            isOutageDue && random.nextInt(3) > 0,
                            source,
                            moldau,
                            random));
        }
    }

    void run() throws Exception {
        try (AutoCloseable _ = this::cleanUp) {
            source.cluster()
                    .setAcl(
                            LinkedCluster.allow(
                                    ModelSource.RESTRICTED_USER,
                                    AclOperation.ALL,
                                    ResourceType.TOPIC,
                                    link),
                            true);
            for (var app : apps) {
                app.createTopic();
                app.toggleAccess();
            }
            createLink();
            for (int i = 0; i < STEPS; i++) {
                step(apps.get(random.nextInt(apps.size())));
            }
            for (var app : apps) {
                advance(app);
            }
            for (var app : apps) {
                check(app, app.home(), "the last step");
            }
            assertThat(violations).isEmpty();
        }
    }

    private void step(ModelApplication app) throws Exception {
        switch (random.nextInt(22)) {
            case 0, 1 -> app.produce("all");
            case 2 -> app.transact(random.nextBoolean());
            case 3, 4 -> app.commit();
            case 5, 6 -> app.commitStayingGroup();
            case 7 -> app.deleteGroup();
            case 8 -> app.toggleAccess();
            case 9 -> app.changeRetention();
            case 10 -> app.revokeInKafka();
            case 11 -> app.expireRecords();
            case 12, 13 -> setPaused(!isPaused);
            case 14 -> rehearse(app);
            case 15, 16 -> verify(app);
            case 17 -> slowStep(app);
            default -> advance(app);
        }
    }

    /// Each of these leads to a cutover that fails, which takes a second or more.
    private void slowStep(ModelApplication app) throws Exception {
        switch (random.nextInt(4)) {
            case 0 -> app.moveEarlyGroup();
            case 1 -> recreateTopic(app);
            case 2 -> promoteAsRestrictedUser(app);
            default -> cutOverDuringCommit(app);
        }
    }

    private void createLink() throws Exception {
        require("create", " --topics %s-.*%s".formatted(link, source.connection(false)));
        isPaused = false;
        apps.forEach(ModelApplication::awaitCopy);
    }

    private void setPaused(boolean pauses) {
        if (isPaused != pauses) {
            require(pauses ? "pause" : "resume", "");
            isPaused = pauses;
        }
    }

    private void rehearse(ModelApplication app) throws Exception {
        if (apps.stream().allMatch(each -> each.phase == Phase.COPYING)) {
            require("delete", " --delete-topics");
            apps.forEach(ModelApplication::onCopyDeleted);
            app.toggleAccess();
            createLink();
        }
    }

    /// A running link may lag, so only a paused one is verified without waiting for it.
    private void verify(ModelApplication app) throws Exception {
        if (app.phase != Phase.COPYING || (!isPaused && !app.acceptable.isEmpty())) {
            return;
        }
        var options = " --topics " + app.name;
        if (!isPaused) {
            eventually().until(() -> attempt("verify", options).status() == 0);
            check(app, moldau, "verify");
        } else if (attempt("verify", options).status() == 0) {
            check(app, moldau, "verify of a paused link");
        }
    }

    private void advance(ModelApplication app) throws Exception {
        if (isOutageDue) {
            isOutageDue = false;
            promoteDuringOutage(app);
            return;
        }
        setPaused(false);
        switch (app.phase) {
            case COPYING, REVERSING -> cutOver(app);
            case PROMOTED -> {
                require("reverse", " --topics " + app.name);
                app.phase = Phase.REVERSING;
            }
            case RETURNED -> {}
        }
    }

    /// After a refusal, the operator accepts or repairs each finding and must then succeed.
    private void cutOver(ModelApplication app) throws Exception {
        var output = attemptCutover(app, "");
        if (output.status() != 0) {
            var options = new StringBuilder();
            for (var finding : findingsOf(output)) {
                if (app.acceptable.contains(finding)) {
                    options.append(" --accept ").append(finding);
                    app.onAccepted(finding);
                } else {
                    assertThat(app.repair(finding))
                            .as("%s is true: %s", finding, output.text())
                            .isTrue();
                }
            }
            output = attemptCutover(app, options.toString());
        }
        assertThat(output.status()).as(output.text()).isZero();
        onCutover(app, "");
    }

    private static List<String> findingsOf(Output refusal) {
        var matcher = SUGGESTION.matcher(refusal.text());
        assertThat(matcher.find()).as("names findings: %s", refusal.text()).isTrue();
        return List.of(matcher.group(1).split(",", -1));
    }

    private void promoteDuringOutage(ModelApplication app) throws Exception {
        if (app.phase != Phase.COPYING) {
            return;
        }
        setPaused(true);
        app.commit();
        app.commitStayingGroup();
        app.log("stop a broker");
        source.stopBroker();
        Output output;
        try (AutoCloseable _ = source::startBroker) {
            app.produce("1");
            setPaused(false);
            output = attemptCutover(app, "");
        }
        app.awaitStable();
        if (output.status() == 0) {
            onCutover(app, " with a stopped broker");
        } else {
            var findings = findingsOf(output);
            assertThat(findings).contains("offsets:unchecked:coordinator");
            assertThat(findings.contains("end-offsets:different:" + app.name))
                    .as(output.text())
                    .isEqualTo(app.isReplicated);
        }
    }

    private void promoteAsRestrictedUser(ModelApplication app) throws Exception {
        if (app.phase != Phase.COPYING) {
            return;
        }
        require("resume", source.connection(true));
        isPaused = false;
        app.commit();
        var output = attemptCutover(app, "");
        if (output.status() == 0) {
            onCutover(app, " without access to the groups");
        } else {
            assertThat(findingsOf(output)).contains("offsets:unchecked:cluster-permission");
        }
        require("resume", source.connection(false));
    }

    private void cutOverDuringCommit(ModelApplication app) throws Exception {
        if (app.phase != Phase.COPYING && app.phase != Phase.REVERSING) {
            return;
        }
        setPaused(false);
        if (random.nextBoolean()) {
            app.deleteGroup();
        }
        Output output;
        try (var _ = app.beginCommit()) {
            output = attemptCutover(app, " --timeout 1");
        }
        if (output.status() == 0) {
            onCutover(app, " with a pending offset");
        }
    }

    /// The outdated copy must not be promoted. The operator deletes it, to copy the topic again.
    private void recreateTopic(ModelApplication app) throws Exception {
        if (app.phase != Phase.COPYING) {
            return;
        }
        setPaused(random.nextBoolean());
        app.deleteTopic();
        app.createTopic();
        setPaused(false);
        var output = attemptCutover(app, "");
        assertThat(output.status()).as(output.text()).isNotZero();
        assertThat(output.text()).containsPattern("ha(s|ve) failed");
        moldau.admin().deleteTopics(List.of(app.name)).all().get();
        app.onCopyDeleted();
        app.awaitCopy();
    }

    private Output attemptCutover(ModelApplication app, String options) {
        var selected = " --topics " + app.name + options;
        return app.phase == Phase.COPYING
                ? attempt("promote", " --leave-source-open --idle 0" + selected)
                : attempt("reverse", " --finish" + selected);
    }

    private void onCutover(ModelApplication app, String circumstance) throws Exception {
        if (app.phase == Phase.COPYING) {
            check(app, moldau, "promote" + circumstance);
        } else {
            check(app, source.cluster(), "reverse --finish" + circumstance);
        }
        app.onCutover();
    }

    /// The sequence continues after a violation, so that one does not hide the others.
    private void check(ModelApplication app, LinkedCluster cluster, String event) throws Exception {
        for (var difference : app.differences(cluster)) {
            violations.add("after %s, %s".formatted(event, difference));
            app.log("violation " + violations.getLast());
        }
    }

    private Output attempt(String verb, String options) {
        var line = "link %s %s%s".formatted(verb, link, options);
        long startNs = System.nanoTime();
        var output = moldau.attempt(line);
        System.out.printf(
                "%s: status %s after %s ms%n",
                line, output.status(), Duration.ofNanos(System.nanoTime() - startNs).toMillis());
        assertThat(output.status()).as(output.text()).isNotEqualTo(ExitStatus.USAGE);
        return output;
    }

    private void require(String verb, String options) {
        var output = attempt(verb, options);
        assertThat(output.status()).as(output.text()).isZero();
    }

    private void cleanUp() throws Exception {
        attempt("delete", " --delete-topics");
        var kafka = source.cluster().admin();
        kafka.deleteConsumerGroups(
                        kafka.listGroups().all().get().stream().map(GroupListing::groupId).toList())
                .all()
                .get();
        for (var admin : List.of(kafka, moldau.admin())) {
            admin.deleteAcls(List.of(AclBindingFilter.ANY)).all().get();
            admin.deleteTopics(admin.listTopics().names().get()).all().get();
        }
    }
}
