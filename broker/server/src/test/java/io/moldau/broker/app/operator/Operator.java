package io.moldau.broker.app.operator;

import io.moldau.broker.app.operator.ModelTopic.Kind;
import io.moldau.broker.app.operator.Site.Backup;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/// Chooses the steps of one sequence: routine steps, and at most one incident among them. Most
/// steps concern the topic of the previous one, so that short sequences combine features.
final class Operator {
    private static final int STEPS = 14;

    private enum Step {
        PRODUCE(5),
        TRIM(2),
        MOVE(2),
        RECREATE(1),
        DELETE(1),
        BACK_UP(4),
        DELETE_BACKUP(2),
        RESTORE(3),
        RESTORE_UNTIL(2),
        RESTORE_WITH_SHORT_RETENTION(1),
        RESTORE_CLUSTER(1),
        ROTATE_KEY(1);

        private final int weight;

        Step(int weight) {
            this.weight = weight;
        }
    }

    private final Site site;
    private final Routine routine;
    private final Incidents incidents;

    /// The name of a topic, which may be deleted.
    private String subject;

    Operator(Site site) {
        this.site = site;
        this.routine = new Routine(site);
        this.incidents = new Incidents(site, routine);
    }

    void run() throws Exception {
        routine.create(
                "archive",
                site.oneIn(3) ? Kind.TIERED_BY_AGE : Kind.TIERED,
                1 + site.random.nextInt(site.cluster.size()));
        routine.create("orders", site.oneIn(3) ? Kind.BACKFILLED : Kind.PLAIN, 1);
        routine.produce("archive", 3);
        routine.produce("orders", 3);
        routine.backUp();
        subject = site.any(site.topics.keySet());

        var steps = chooseSteps();
        int incidentAt = site.random.nextInt(STEPS);
        for (int i = 0; i < STEPS; i++) {
            if (i == incidentAt) {
                causeIncident();
                site.assertTopics();
            }
            if (site.oneIn(5) && !site.topics.isEmpty()) {
                subject = site.any(site.topics.keySet());
            }
            take(site.any(steps));
        }
        finish();
    }

    /// Each sequence omits about a third of the kinds of steps, and so repeats the others more.
    private List<Step> chooseSteps() {
        return Stream.of(Step.values())
                .filter(step -> step == Step.PRODUCE || step == Step.BACK_UP || !site.oneIn(3))
                .flatMap(step -> Collections.nCopies(step.weight, step).stream())
                .toList();
    }

    private void take(Step step) throws Exception {
        boolean exists = site.topics.containsKey(subject);
        var sources =
                site.backups.stream().filter(each -> each.topics().containsKey(subject)).toList();
        var intact =
                site.backups.stream()
                        .filter(each -> !site.damagedBackups.contains(each.id()))
                        .toList();
        switch (step) {
            case PRODUCE -> {
                if (exists) {
                    produce();
                }
            }
            case TRIM -> {
                if (exists) {
                    routine.trim(subject);
                }
            }
            case MOVE -> {
                if (exists) {
                    routine.move(subject);
                    produce();
                }
            }
            case RECREATE, DELETE -> {
                if (exists && site.topics.size() > 1) {
                    routine.delete(subject, step == Step.RECREATE);
                }
            }
            case BACK_UP -> routine.backUp();
            case DELETE_BACKUP -> {
                if (!site.backups.isEmpty()) {
                    routine.deleteBackup(
                            site.oneIn(3) ? site.any(site.backups) : site.backups.getFirst());
                    site.awaitErasure();
                }
            }
            case RESTORE -> {
                if (!sources.isEmpty()) {
                    follow(routine.restore(site.any(sources), subject));
                }
            }
            case RESTORE_UNTIL -> {
                if (!sources.isEmpty()) {
                    follow(routine.restoreUntil(site.any(sources), subject));
                }
            }
            case RESTORE_WITH_SHORT_RETENTION -> {
                if (!sources.isEmpty()) {
                    routine.restoreWithShortRetention(site.any(sources), subject);
                }
            }
            case RESTORE_CLUSTER -> {
                if (!intact.isEmpty()) {
                    routine.restoreCluster(site.any(intact));
                }
            }
            case ROTATE_KEY -> routine.rotateKey(site.newKey());
        }
    }

    private void produce() throws Exception {
        routine.produce(subject, 1 + site.random.nextInt(3));
        if (site.topics.get(subject).isTiered() && site.oneIn(2)) {
            site.awaitUploads(subject);
        }
    }

    /// A restored topic is often moved before its first write, as the balancer may do.
    private void follow(String restored) throws Exception {
        if (restored != null && !site.oneIn(4)) {
            subject = restored;
            if (site.oneIn(2)) {
                take(Step.MOVE);
            }
        }
    }

    private void causeIncident() throws Exception {
        boolean hasSeveralNodes = site.cluster.size() > 1;
        switch (site.random.nextInt(8)) {
            case 0 -> incidents.copyStore();
            case 1 -> incidents.moveStore();
            case 2 -> incidents.cloneCluster();
            case 3 -> incidents.loseObject();
            case 4 -> {
                if (hasSeveralNodes) {
                    incidents.rotateKeyOnOneNode();
                } else {
                    incidents.cloneCluster();
                }
            }
            case 5 -> {
                if (hasSeveralNodes) {
                    incidents.useUnsharedDirectory();
                } else {
                    incidents.loseObject();
                }
            }
            default -> {}
        }
    }

    /// Every record and every intact backup is still there, and the newest backup outlives the
    /// others.
    private void finish() {
        site.note("compare everything");
        site.assertTopics();
        for (Backup backup : List.copyOf(site.backups)) {
            if (site.damagedBackups.contains(backup.id())) {
                routine.deleteBackup(backup);
            } else {
                site.verify(backup, site.cluster.machine(1)).assertSuccess();
            }
        }
        while (site.backups.size() > 1) {
            routine.deleteBackup(site.backups.getFirst());
        }
        site.awaitErasure();
        for (var backup : site.backups) {
            site.verify(backup, site.cluster.machine(1)).assertSuccess();
        }
        site.awaitNoProblems();
        site.note("end");
    }
}
