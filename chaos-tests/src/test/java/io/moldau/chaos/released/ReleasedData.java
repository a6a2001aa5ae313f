package io.moldau.chaos.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.BrokerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.zip.ZipInputStream;
import org.awaitility.core.ConditionTimeoutException;

/// Unpacks data directories of format 1 that released versions wrote.
///
/// - `stopped` and `killed` (commit e2bd9eb) were written with console tools and clients. They have
///   the topics `orders` (every codec), `accounts` (compacted) and `cut` (first records deleted),
///   two groups and some settings. `stopped` had a clean shutdown and has a metadata snapshot; the
///   process of `killed` was killed.
/// - `transactions` (commit 77afbc7) has a committed, an aborted and another committed transaction
///   of `cashier`, and an open transaction of `gone`.
/// - `level-4` (commit 45460381, killed) has an open transaction of `gone` with a record and an
///   offset for group `pending`. Then `clerk` adds offset 10 for group `ledger` to a transaction,
///   offset 20 is committed outside it, and `clerk` commits. `cashier` commits `paid 1` and starts
///   a second transaction, with a timeout of 2 s, that is recorded only in the partition's log.
/// - `level-5` (commit b2e6d894, killed) has a metadata snapshot with:
///   - two committed transactions of `cashier`, and between them one whose producer was fenced;
///   - an open transaction of `gone` with a record and an offset for group `pending`;
///   - pending offsets 10 and 11 of `clerk` for group `ledger`, the first superseded by a commit of
///     offset 20; `clerk` commits in the metadata log after the snapshot;
///   - the consumer group (KIP-848) `readers`, and the classic group `large` with 3 MiB of
///     metadata, each with one member;
///   - a SCRAM credential, an ACL and a quota of user `kim`.
/// - `level-6` (commit c227fdd6, killed) was imported from Kafka 4.4.0 with the topic `imported`.
///   Its metadata snapshot has the paused link `old` with the topic `linked`, the streams group
///   `counter`, and the share group `workers`, which has accepted offsets 0, 1 and 3 of `jobs` and
///   released 2, 4 and 5. After the snapshot, the group accepts 4 and releases the others again.
/// - `level-7` (commit fbf3866e, killed) has a metadata snapshot with a paused balancer, the pinned
///   topic `pinned`, and the topic `first` in the trash, with an offset of the group `readers`. The
///   topic `second` was deleted after the snapshot. The trash expires in 2126.
/// - `level-8` (commit 1ec00e6d, killed) has directory stamps, and a metadata snapshot with the
///   topic `orders` and an impaired directory. After the snapshot, the node was marked as slow and
///   the topic `last` was created.
/// - `level-9` (commit 3f83fe58, killed) has the tiered topic `archive`, whose objects are in
///   `level-9-store`: 14 transactions of three records, of which the second, the fifth and so on
///   were aborted. `moldau recover` wrote the snapshot after the twelfth. The metadata log has the
///   adoption, later uploads and the deletion of the records before offset 9.
/// - `level-10` (commit 2bebb8b2, killed) has two backups in `level-10-store`, with
///   [#LEVEL_10_KEY]. The first is in the metadata snapshot, and has `a` and `b` in `orders`, `x`
///   and `y` in the tiered topic `archive`, the user `kim` and an offset of the group `billing`.
///   `moldau recover` wrote that snapshot. After it, `orders` got `c`, was backed up again and was
///   restored as `copy`.
/// - `0.3.0` (commit 3d0c9842, level 10, killed) has two backups in `0.3.0-store`, with
///   [#LEVEL_10_KEY]. Each record's value is its offset, and each object of the tiered topic
///   `archive` has five. The first backup has 0 to 9 of `archive` and 0 to 4 of `orders`. The
///   second has 7 to 14 of `archive`, 0 to 9 of `orders`, and offset 3 of the group `billing`.
///   After it, `archive` was restored as `copy`, and got 15 to 19.
/// - `level-11` (killed) has `a` and `b` in `orders`, and a metadata snapshot with the deletion of
///   the topic `gone`. Its directory and its line in `assigned-replicas` were then put back, as if
///   the disk had been offline.
/// - `level-12` (killed) has the same topics and backups as `0.3.0`, and claims in
///   `level-12-store`. Its metadata snapshot was written before `archive` got 15 to 19.
/// - `level-13` and `level-14` (killed) have `a` and `b` in `orders`, and the finalization of that
///   level in their metadata log.
/// - `level-15` (killed) has the same records, from a transaction whose commands have roles.
/// - `level-16` (killed) has the same records. Its metadata log has a comparison of two replicas
///   after a power failure, and then the removal of the second replica and its node.
/// - `level-17` (killed) has the same records. The group `readers` has two members with a shared
///   subscription in the snapshot. In the metadata log, a third joins and the others keep their
///   topics.
/// - `level-18` (killed) has the same records. Its snapshot has schemas in each format, one with a
///   reference. The metadata log adds a version and a setting, and permanently deletes the id 6.
/// - `level-19` (killed) has the same records. The rebalances of the client `anne` in the group
///   `readers` are in the snapshot, which `moldau recover` wrote, and those of `bert` in the log.
public final class ReleasedData {
    static final String LEVEL_10_KEY = "the key of the released level-10 backups";

    private ReleasedData() {}

    /// Starts a node, and waits until it serves clients.
    public static BrokerProcess start(BrokerProcess.Launch launch) {
        var node = BrokerProcess.start(launch);
        try {
            awaitServing(node);
            return node;
        } catch (ConditionTimeoutException e) {
            node.kill();
            throw e;
        }
    }

    /// A node on old data responds to [BrokerProcess#awaitServing()] before its level is raised.
    static void awaitServing(BrokerProcess node) {
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofMinutes(2))
                .untilAsserted(() -> assertThat(node.logText()).contains(" serving version="));
    }

    /// @param target the data directory to create
    public static void unpack(String name, Path target) throws IOException {
        try (var packed = ReleasedData.class.getResourceAsStream("/released/format-1.zip");
                var zip = new ZipInputStream(packed)) {
            for (var entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (entry.getName().startsWith(name + "/")) {
                    var file = target.resolve(entry.getName().substring(name.length() + 1));
                    Files.createDirectories(file.getParent());
                    Files.copy(zip, file);
                }
            }
        }
    }
}
