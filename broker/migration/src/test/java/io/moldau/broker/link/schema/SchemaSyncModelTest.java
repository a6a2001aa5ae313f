package io.moldau.broker.link.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.link.common.LinkException;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.schema.Contexts;
import io.moldau.metadata.schema.SchemaId;
import io.moldau.metadata.schema.SubjectVersion;
import io.moldau.proto.link.PairRole;
import io.moldau.proto.registry.Compatibility;
import io.moldau.proto.registry.RegistryChange;
import io.moldau.proto.registry.Settings;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Changes the primary's registry at random, also between the requests of a copy, through
/// switchovers, forced promotions and interrupted failbacks.
class SchemaSyncModelTest {
    private static final int SEEDS = Integer.getInteger("moldau.schemas.seeds", 40);
    private static final List<String> SUBJECTS =
            List.of("a", "b", "c", "d", "e", "f", ":.dev:a", ":.dev:b");

    @Test
    void idKeepsItsSchemaAndOnlyADeletionRemovesIt() {
        for (int seed = 0; seed < SEEDS; seed++) {
            try {
                new History(new Random(seed)).run();
            } catch (LinkException | RuntimeException | AssertionError e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
    }

    private static final class Interruption extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private static final class History {
        private final Random random;
        private final Map<SchemaId, String> meanings = new HashMap<>();
        private final Set<SchemaId> deleted = new HashSet<>();
        private RegistryCluster primary = new RegistryCluster("a", "b", PairRole.PRIMARY);
        private RegistryCluster standby = new RegistryCluster("b", "a", PairRole.STANDBY);

        History(Random random) throws LinkException {
            this.random = random;
        }

        void run() throws LinkException {
            for (int step = 0; step < 30; step++) {
                change(primary, 6);
                switch (random.nextInt(5)) {
                    case 0 -> switchOver();
                    case 1 -> failOverAndBack();
                    default -> copyDuringChanges();
                }
            }
            copyAll();
        }

        private void switchOver() throws LinkException {
            copyAll();
            primary.handOverTo(standby);
            exchangeRoles();
        }

        private void failOverAndBack() throws LinkException {
            do {
                standby.promote();
                change(primary, 6);
                exchangeRoles();
                change(primary, 6);
                standby.beginFailback(primary);
            } while (!copyDuringChanges());
            standby.endFailback();
        }

        private void exchangeRoles() {
            var former = primary;
            primary = standby;
            standby = former;
        }

        /// Returns false if it was interrupted.
        private boolean copyDuringChanges() throws LinkException {
            var before = new HashSet<>(primary.registry().schemas().keySet());
            before.addAll(standby.registry().schemas().keySet());
            primary.beforeCall =
                    () -> {
                        if (random.nextInt(12) == 0) {
                            throw new Interruption();
                        }
                        change(primary, 3);
                    };
            try {
                standby.syncFrom(primary);
                before.removeAll(deleted);
                assertThat(standby.registry().schemas().keySet()).containsAll(before);
                return true;
            } catch (Interruption _) {
                return false;
            } finally {
                primary.beforeCall = () -> {};
                checkMeanings(primary);
                checkMeanings(standby);
            }
        }

        private void copyAll() throws LinkException {
            standby.syncFrom(primary);
            var there = primary.registry();
            var here = standby.registry();
            assertThat(standby.differencesFrom(primary)).isEmpty();
            assertThat(here.schemas()).isEqualTo(there.schemas());
            assertThat(here.subjects().keySet()).isEqualTo(there.subjects().keySet());
            there.subjects()
                    .forEach((name, subject) -> {
                        assertThat(here.subject(name).versions()).isEqualTo(subject.versions());
                        assertThat(here.subject(name).settings()).isEqualTo(subject.settings());
                    });
            assertThat(here.otherContexts().toList()).isEqualTo(there.otherContexts().toList());
            assertThat(here.entries()).isEqualTo(there.entries());
            assertThat(here.deleted()).isEqualTo(there.deleted());
            assertThat(meanings.keySet())
                    .allMatch(id -> deleted.contains(id) || here.schemas().containsKey(id));
            checkMeanings(standby);
        }

        private void checkMeanings(RegistryCluster cluster) {
            for (var id : cluster.registry().schemas().keySet()) {
                assertThat(cluster.decoding(id)).as("id %s", id).isEqualTo(meanings.get(id));
            }
        }

        private void change(RegistryCluster cluster, int countMax) {
            for (int i = random.nextInt(countMax); i > 0; i--) {
                var before = cluster.registry().schemas().keySet();
                change(cluster, pick(SUBJECTS));
                before.stream().filter(id -> cluster.decoding(id) == null).forEach(deleted::add);
            }
        }

        private void change(RegistryCluster cluster, String subject) {
            var versions = versionsIn(cluster, Contexts.of(subject));
            int action = random.nextInt(12);
            if (action == 0) {
                var settings = Settings.newBuilder();
                cluster.set(
                        random.nextBoolean() ? subject : Contexts.of(subject),
                        random.nextBoolean()
                                ? settings
                                : settings.setCompatibility(
                                        Compatibility.forNumber(random.nextInt(3))));
            } else if (action == 1) {
                cluster.change(RegistryChange.newBuilder().setDeleteContext(":.dev:"));
            } else if (action < 7 && !versions.isEmpty()) {
                cluster.delete(pick(versions), action > 2);
            } else {
                var targets =
                        versions.isEmpty() || random.nextBoolean()
                                ? new SubjectVersion[0]
                                : new SubjectVersion[] {pick(versions)};
                if (cluster.register(subject, "text" + random.nextInt(8), null, targets)
                        instanceof Outcome.SchemaRegistered(var schema)) {
                    var decoding = cluster.decoding(schema.key());
                    assertThat(meanings.computeIfAbsent(schema.key(), _ -> decoding))
                            .isEqualTo(decoding);
                }
            }
        }

        private static List<SubjectVersion> versionsIn(RegistryCluster cluster, String context) {
            return SUBJECTS.stream()
                    .filter(name -> Contexts.of(name).equals(context))
                    .flatMap(name ->
                            cluster.registry().subject(name).versions().stream()
                                    .map(each -> new SubjectVersion(name, each.number())))
                    .toList();
        }

        private <T> T pick(List<T> items) {
            return items.get(random.nextInt(items.size()));
        }
    }
}
