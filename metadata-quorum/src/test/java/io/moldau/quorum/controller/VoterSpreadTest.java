package io.moldau.quorum.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.Images;
import io.moldau.metadata.Impairment;
import io.moldau.metadata.Impairment.Cause;
import io.moldau.metadata.MetadataCommand.SetObserverOnly;
import io.moldau.quorum.controller.ControllerEffect.Demote;
import io.moldau.quorum.controller.ControllerEffect.Promote;
import io.moldau.quorum.controller.ControllerEffect.Remove;
import io.moldau.quorum.controller.ControllerEvent.Elected;
import io.moldau.quorum.controller.ControllerEvent.Heartbeat;
import io.moldau.quorum.controller.ControllerEvent.Member;
import io.moldau.quorum.controller.ControllerEvent.Membership;
import io.moldau.quorum.controller.ControllerEvent.MembershipChanged;
import io.moldau.quorum.controller.ControllerEvent.SessionBroken;
import io.moldau.quorum.controller.ControllerEvent.Tick;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the racks and the number of the voters, with a quorum that makes each requested change.
class VoterSpreadTest {
    private static final long REPLACE_AFTER_MS = 60_000;
    private static final long SOON_MS = 20_000;
    private static final ControllerSettings SHORT_DELAY =
            new ControllerSettings(
                    2000,
                    500,
                    REPLACE_AFTER_MS,
                    true,
                    300_000,
                    3,
                    3,
                    -1,
                    10_000,
                    HealthSettings.DEFAULTS);

    /// The controller runs on node 1.
    private static final class Quorum extends ControllerFixture {
        final Set<Integer> voters = new TreeSet<>();
        final Set<Integer> lagging = new HashSet<>();
        final List<String> changes = new ArrayList<>();
        private final Map<Integer, Long> sessions = new TreeMap<>();
        private final Set<Integer> members = new TreeSet<>();

        /// @param racks a letter for each node, or `-` for a node without a rack
        Quorum(String racks, int voterCount) {
            var first = ClusterImage.empty();
            for (int id = 1; id <= racks.length(); id++) {
                first = Images.after(Images.node(id, id, rackOf(racks.charAt(id - 1))), first);
                first = Images.after(Images.unfence(id, first), first);
                members.add(id);
            }
            image = first.at(100);
            IntStream.rangeClosed(1, voterCount).forEach(voters::add);
            members.forEach(id -> sessions.put(id, 0L));
            elect();
        }

        private static String rackOf(char letter) {
            return letter == '-' ? null : String.valueOf(letter);
        }

        void elect() {
            core = new ControllerCore(1, SHORT_DELAY);
            step(new Elected(image, membership()));
            sessions.replaceAll((id, _) -> open(id));
        }

        void start(int id, char rack) {
            apply(Images.node(id, 100 + nextSession, rackOf(rack)));
            sessions.put(id, open(id));
            members.add(id);
            step(new MembershipChanged(membership()));
        }

        void kill(int id) {
            step(new SessionBroken(sessions.remove(id)));
        }

        void impair(int id, Cause cause) {
            var node = image.node(id).withImpairments(List.of(Impairment.ofNode(cause)));
            publish(new ImageEdit(image).put(node).build());
            deferCommands = true; // The controller would find that the node has recovered.
        }

        void setVoter(int id, boolean votes) {
            var _ = votes ? voters.add(id) : voters.remove(id);
            step(new MembershipChanged(membership()));
        }

        private Membership membership() {
            var all = members.stream().map(id -> new Member(id, image.node(id).directoryId()));
            var byRole = all.collect(Collectors.partitioningBy(m -> voters.contains(m.nodeId())));
            return new Membership(byRole.get(true), byRole.get(false));
        }

        void run(long ms) {
            for (long endMs = nowMs + ms; nowMs < endMs; ) {
                tick();
            }
        }

        void tick() {
            nowMs += 500;
            sessions.forEach((id, session) -> {
                long index = lagging.contains(id) ? 0 : image.appliedIndex();
                step(new Heartbeat(session, index, index, false, ProgressReport.NONE));
            });
            effects.clear();
            step(new Tick());
            int before = changes.size();
            for (var effect : List.copyOf(effects)) {
                if (effect instanceof Promote(var member)) {
                    change("+", member, true);
                } else if (effect instanceof Demote(var member)) {
                    change("-", member, false);
                } else if (effect instanceof Remove(var member)) {
                    members.remove(member.nodeId());
                    change("-", member, false);
                }
            }
            assertThat(changes.size() - before).as("changes at once").isLessThan(2);
        }

        private void change(String sign, Member member, boolean votes) {
            changes.add(sign + member.nodeId());
            setVoter(member.nodeId(), votes);
            assertThat(voters).contains(1);
            assertThat(2 * voters.stream().filter(sessions::containsKey).count())
                    .as("twice the live voters after %s", changes)
                    .isGreaterThan(voters.size());
        }

        String voterRacks() {
            return voters.stream()
                    .map(id -> image.node(id).rack())
                    .map(rack -> rack == null ? "-" : rack)
                    .sorted()
                    .collect(Collectors.joining());
        }
    }

    @Test
    void aNodeInANewRackIsPromotedBeforeAVoterOfTheSharedRackIsDemoted() {
        var quorum = new Quorum("aab", 3);
        quorum.run(SOON_MS);

        quorum.start(4, 'c');
        quorum.run(SOON_MS);

        assertThat(quorum.changes).containsExactly("+4", "-2");
    }

    @ParameterizedTest
    @CsvSource({
        "aabc, 1, abc",
        "aaab, 3, aab",
        "aabbc, 3, aabbc",
        "aaabc, 3, abc",
        "aaabbc, 5, aabbc",
        "aaabc, 5, abc",
        "aaaaabc, 5, abc",
        "aabbcde, 5, abcde",
        "aa-b, 3, -ab",
        "aab-, 3, aab",
        "---a, 3, ---",
        "aaab-, 5, -aaab"
    })
    void spreadsTheVotersOverTheKnownRacks(String racks, int voters, String expected) {
        var quorum = new Quorum(racks, voters);

        quorum.run(SOON_MS);

        assertThat(quorum.voterRacks()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"--, 1", "aa, 1", "----, 3", "abcd, 3", "------, 5"})
    void anEvenNumberOfVotersBecomesOddAfterTheDelay(String racks, int expected) {
        var quorum = new Quorum(racks, racks.length());
        quorum.run(SOON_MS);
        assertThat(quorum.changes).isEmpty();

        quorum.run(REPLACE_AFTER_MS);

        assertThat(quorum.voters).hasSize(expected);
    }

    @Test
    void aNewControllerCompletesAnInterruptedExchange() {
        var quorum = new Quorum("aabc", 4);

        quorum.run(SOON_MS);

        assertThat(quorum.changes).containsExactly("-2");
    }

    @Test
    void followsARackThatChangesAtARestart() {
        var quorum = new Quorum("abcc", 3);
        quorum.kill(3);

        quorum.start(3, 'a');
        quorum.run(SOON_MS);

        assertThat(quorum.changes).containsExactly("+4", "-3");
    }

    @Test
    void replacesAnOfflineVoterFromItsOwnRack() {
        var quorum = new Quorum("abcac", 3);

        quorum.kill(3);
        quorum.apply(Images.fence(3, quorum.image));
        quorum.run(REPLACE_AFTER_MS + SOON_MS);

        assertThat(quorum.voters).containsExactly(1, 2, 5);
    }

    @ParameterizedTest
    @CsvSource({"3, true", "3, false", "4, true", "4, false"})
    void exchangesNoVoterWhileAMemberIsOfflineOrLags(int nodeId, boolean isOffline) {
        var quorum = new Quorum("aabc", 3);

        if (isOffline) {
            quorum.kill(nodeId);
        } else {
            quorum.lagging.add(nodeId);
        }
        quorum.run(SOON_MS);

        assertThat(quorum.changes).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void exchangesNoVoterWhileAMemberIsImpaired(int nodeId) {
        var quorum = new Quorum("aabc", 3);

        quorum.impair(nodeId, Cause.DISK_LOW);
        quorum.run(REPLACE_AFTER_MS + SOON_MS);

        assertThat(quorum.changes).isEmpty();
    }

    @Test
    void aVoterWhoseMetadataStaysStalledIsReplacedButRemainsAMember() {
        var quorum = new Quorum("----", 3);

        quorum.impair(3, Cause.METADATA_STALLED);
        quorum.run(REPLACE_AFTER_MS + SOON_MS);

        assertThat(quorum.changes).containsExactly("+4", "-3");
        assertThat(quorum.members).contains(3);
    }

    @Test
    void doesNotPromoteAnObserverOnlyNodeForItsRack() {
        var quorum = new Quorum("aabc", 3);

        quorum.apply(new SetObserverOnly(4, true));
        quorum.run(REPLACE_AFTER_MS + SOON_MS);

        assertThat(quorum.changes).isEmpty();
    }

    @Test
    void waitsForAnOperatorWhoHasAddedAVoterAndThenKeepsThatVoter() {
        var quorum = new Quorum("abcc", 3);
        quorum.run(SOON_MS);

        quorum.setVoter(4, true);
        quorum.run(SOON_MS);
        assertThat(quorum.changes).isEmpty();
        quorum.run(REPLACE_AFTER_MS);

        assertThat(quorum.changes).containsExactly("-3");
    }

    @Property(tries = 30)
    void theVotersEndOddAndTolerateARackWheneverThereAreThree(@ForAll long seed) {
        // given
        var random = new Random(seed);
        var racks = new StringBuilder();
        random.ints(2 + random.nextInt(7), 'a', 'e').forEach(racks::appendCodePoint);
        var quorum = new Quorum(racks.toString(), 1 + random.nextInt(racks.length()));

        // when
        for (int round = 0; round < 3; round++) {
            int id = 2 + random.nextInt(racks.length() - 1);
            quorum.run(random.nextLong(SOON_MS));
            quorum.kill(id);
            quorum.run(random.nextLong(REPLACE_AFTER_MS + SOON_MS));
            if (random.nextBoolean()) {
                quorum.elect();
            }
            racks.setCharAt(id - 1, (char) random.nextInt('a', 'e'));
            quorum.start(id, racks.charAt(id - 1));
        }
        quorum.run(REPLACE_AFTER_MS + SOON_MS);
        quorum.changes.clear();
        quorum.run(REPLACE_AFTER_MS + SOON_MS);

        // then
        assertThat(quorum.changes).as("late changes").isEmpty();
        assertThat(quorum.voters.size()).isOdd();
        if (racks.chars().distinct().count() >= 3) {
            var used = quorum.voterRacks().chars().boxed().toList();
            assertThat(used)
                    .as("the voters' racks among %s", racks)
                    .allMatch(rack -> 2 * Collections.frequency(used, rack) < used.size());
        }
    }
}
