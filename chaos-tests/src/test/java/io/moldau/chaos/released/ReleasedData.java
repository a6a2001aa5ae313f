package io.moldau.chaos.released;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipInputStream;

/// Data directories of format 1. The executable of commit e2bd9eb wrote them with console tools and
/// clients: `orders` in every codec, `accounts` compacted, `cut` with its first records deleted,
/// two groups and some settings. `stopped` was stopped in order and has a snapshot of the metadata;
/// the process of `killed` was killed. Commit 77afbc7 wrote `transactions`: one committed, one
/// aborted and one committed again, all by `cashier`, and one that `gone` has left open.
///
/// Commit 45460381 wrote `level-4`, and was killed. It has an open transaction of `gone` with a
/// record and an offset of group `pending`. Then `clerk` sends offset 10 for group `ledger`, 20 is
/// committed, and `clerk` commits. `cashier` commits `paid 1` and starts a second transaction, with
/// a time-out of 2 s, that only the partition's log has.
public final class ReleasedData {
    private ReleasedData() {}

    /// @param target the new data directory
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
