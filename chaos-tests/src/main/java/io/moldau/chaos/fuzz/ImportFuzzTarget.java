package io.moldau.chaos.fuzz;

import io.moldau.broker.kafkaimport.ImportException;
import io.moldau.broker.kafkaimport.ImportPlan;
import io.moldau.broker.kafkaimport.ImportPlanner;
import io.moldau.broker.kafkaimport.ImportTargets;
import io.moldau.broker.kafkaimport.ImportWriter;
import io.moldau.broker.kafkaimport.KafkaNode;
import io.moldau.chaos.fuzz.KafkaDirectoryInput.Entry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.apache.kafka.common.utils.Utils;

/// Fuzzes `moldau import` with the directory of a Kafka node. The import must either succeed or
/// reject the directory with a reason.
final class ImportFuzzTarget implements FuzzTarget {
    private final Path directory;

    /// @param directory is deleted and created again for each input
    ImportFuzzTarget(Path directory) {
        this.directory = directory;
    }

    @Override
    public byte[] generate(Random random) {
        return RandomKafkaDirectories.next(random).toBytes();
    }

    @Override
    public byte[] mutate(byte[] input, Random random) {
        var entries = new ArrayList<>(KafkaDirectoryInput.parse(input).entries());
        int index = random.nextInt(entries.size());
        var entry = entries.get(index);
        switch (random.nextInt(8)) {
            case 0 -> entries.set(index, entries.get(random.nextInt(entries.size())));
            case 1 -> entries.add(new Entry(entry.file(), false, entry.key(), entry.value()));
            case 2 -> entries.set(index, entry.with(mutate(entry.key(), random), entry.value()));
            default -> entries.set(index, entry.with(entry.key(), mutate(entry.value(), random)));
        }
        return new KafkaDirectoryInput(entries).toBytes();
    }

    private static ByteBuffer mutate(ByteBuffer bytes, Random random) {
        return ByteBuffer.wrap(ByteMutations.mutate(Utils.toArray(bytes), random));
    }

    @Override
    public String run(byte[] input) {
        var source = directory.resolve("kafka");
        try {
            Utils.delete(directory.toFile());
            KafkaDirectoryInput.parse(input).writeTo(source);
            // Without a lock file, the import would wait for a controller that may be running.
            Files.createFile(source.resolve(".lock"));
            return importFrom(source, directory.resolve("moldau"));
        } catch (ImportException e) {
            return Behaviours.firstWords(e.getMessage());
        } catch (IOException | RuntimeException e) {
            throw new FuzzFailureException("the import failed without stating a reason", e);
        }
    }

    private static String importFrom(Path source, Path target) throws IOException {
        try (var node = KafkaNode.open(List.of(source));
                var targets = ImportTargets.of(node, List.of(target), target)) {
            var plan = ImportPlanner.plan(node, ImportPlan.Options.DEFAULT, 1);
            if (!plan.findings().errors().isEmpty()) {
                return Behaviours.firstWords(plan.findings().errors().getFirst().reason());
            }
            var _ = new ImportWriter(plan, targets, false).write(_ -> {});
            var types = new TreeSet<String>();
            plan.parts().values().stream()
                    .flatMap(List::stream)
                    .forEach(entry -> types.add(entry.getClass().getSimpleName()));
            return "imported " + types;
        }
    }
}
