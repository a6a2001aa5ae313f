package io.moldau.chaos.fuzz;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The inputs that were the first to trigger each behaviour, stored in a directory that persists
/// across runs.
final class Corpus {
    private static final String RUNNING = "crash-running";

    private final Path directory;
    private final List<byte[]> inputs = new ArrayList<>();
    private final Set<String> behaviours = new HashSet<>();
    private @Nullable RandomAccessFile running;

    private Corpus(Path directory) {
        this.directory = directory;
    }

    /// Opens the corpus in `directory`, and creates the directory if necessary. The input during
    /// which an earlier run exited is kept as a crash.
    static Corpus open(Path directory) {
        try {
            Files.createDirectories(directory);
            var corpus = new Corpus(directory);
            var interrupted = directory.resolve(RUNNING);
            if (Files.exists(interrupted)) {
                corpus.saveCrash(Files.readAllBytes(interrupted));
                Files.delete(interrupted);
            }
            return corpus;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns the stored inputs. They must be run again, because the behaviour that an input
    /// triggers may have changed.
    List<byte[]> stored() {
        try (var files = Files.list(directory)) {
            var stored = new ArrayList<byte[]>();
            for (var file : files.filter(f -> f.toString().endsWith(".bin")).sorted().toList()) {
                stored.add(Files.readAllBytes(file));
            }
            return stored;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Adds an input if no earlier input triggered the same behaviour.
    ///
    /// @return true if the input was added
    boolean offer(byte[] input, String behaviour) {
        if (!behaviours.add(behaviour)) {
            return false;
        }
        inputs.add(input);
        write(directory.resolve(nameOf(input) + ".bin"), input);
        return true;
    }

    /// Saves an input that caused a failure in the corpus directory.
    Path saveCrash(byte[] input) {
        var file = directory.resolve("crash-" + nameOf(input));
        write(file, input);
        return file;
    }

    /// Stores the input that is about to run, because the process exits if it exhausts the heap.
    void markRunning(byte[] input) {
        try {
            if (running == null) {
                running = new RandomAccessFile(directory.resolve(RUNNING).toFile(), "rw");
            }
            running.seek(0);
            running.write(input);
            running.setLength(input.length);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void clearRunning() {
        try {
            if (running != null) {
                running.close();
                running = null;
                Files.delete(directory.resolve(RUNNING));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void write(Path file, byte[] bytes) {
        try {
            Files.write(file, bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String nameOf(byte[] input) {
        var crc = new CRC32C();
        crc.update(input);
        return HexFormat.of().toHexDigits((int) crc.getValue()) + "-" + input.length;
    }

    boolean isEmpty() {
        return inputs.isEmpty();
    }

    /// Returns a random input. Later inputs are preferred, because they triggered behaviours that
    /// are harder to reach.
    byte[] pick(Random random) {
        int one = random.nextInt(inputs.size());
        int other = random.nextInt(inputs.size());
        return inputs.get(Math.max(one, other));
    }

    int size() {
        return inputs.size();
    }
}
