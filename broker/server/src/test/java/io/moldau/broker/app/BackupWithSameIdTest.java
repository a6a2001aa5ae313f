package io.moldau.broker.app;

import static io.moldau.broker.app.TieredClients.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.backup.format.BackupKeys;
import io.moldau.cli.CommandResult;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node with a fixed cluster ID has lost its disk, and the store has its only backup.
@Tag(Tier.FULL)
class BackupWithSameIdTest {
    private static final List<Integer> RECORDS = IntStream.range(0, 25).boxed().toList();

    @TempDir Path directory;
    private final InProcessNodes nodes = new InProcessNodes();
    private Path store;
    private Path key;
    private TieredClients clients;

    @BeforeEach
    void backUpAndLoseTheDisk() throws Exception {
        store = directory.resolve("store");
        key = Files.writeString(directory.resolve("key"), "a".repeat(32));
        start("lost");
        clients.create("orders", List.of(1));
        clients.produce("orders", 0, RECORDS.size());
        clients.awaitLocalStart("orders", 20);
        run("backup create").assertSuccess();
        clients.close();
        nodes.stop(1);
        start("empty");
    }

    @AfterEach
    void stop() {
        clients.close();
        nodes.close();
    }

    private void start(String disk) throws IOException {
        var settings = new HashMap<>(TieredClients.settings(store));
        settings.put("log.dir", directory.resolve(disk).toString());
        settings.put("moldau.cluster.id", "MkU3OEVBNTcwNTJENDM2Qg");
        settings.put("backup.key.file", key.toString());
        settings.put("remote.storage.sweep.interval.ms", "1000");
        nodes.start(1, settings);
        clients = TieredClients.of(nodes.node(1));
    }

    private CommandResult run(String line) {
        return CommandResult.of(line + " -b " + clients.bootstrap());
    }

    @Test
    void restoresATopicAndDeletesNothingInTheStore() throws Exception {
        var objects =
                TieredClients.objects(store).stream()
                        .filter(file -> !file.toString().contains("/probes/"))
                        .toList();

        var result = run("backup restore --topic orders");

        assertThat(result.assertSuccess()).contains("Restored orders");
        assertThat(result.text()).contains("moldau remote take-over");
        assertThat(clients.readAll("orders")).isEqualTo(RECORDS);
        assertThat(run("backup create").status()).isEqualTo(1);
        assertThat(TieredClients.objects(store)).containsAll(objects);
    }

    @Test
    void theBackupSurvivesTheTakeOverAndALaterBackup() throws Exception {
        run("backup restore --topic orders").assertSuccess();

        run("remote take-over --yes").assertSuccess();
        until(() -> nodes.node(1).image().backups().state().getInheritancesCount() == 0);
        until(() -> nodes.node(1).image().backups().complete().size() == 1);
        var first = nodes.node(1).image().backups().complete().getFirst();
        run("backup create").assertSuccess();

        assertThat(clients.readAll("orders")).isEqualTo(RECORDS);
        run("backup restore --topic orders --as again --backup " + BackupKeys.idOf(first))
                .assertSuccess();
        assertThat(clients.readAll("again")).isEqualTo(RECORDS);
    }
}
