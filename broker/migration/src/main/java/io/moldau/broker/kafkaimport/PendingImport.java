package io.moldau.broker.kafkaimport;

import io.moldau.broker.config.NodeDirectories;
import io.moldau.env.DurableFiles;
import io.moldau.metadata.ImportEntry;
import io.moldau.metadata.ImportOffer;
import io.moldau.metadata.codec.ImportFileCodec;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.apache.kafka.common.Uuid;

/// The state of a node's directories between `moldau import` and the first successful start.
///
/// ```
/// import-pending        in each directory; written first. Such a directory has never served a
///                       client, so a repeated import may replace its content.
/// quorum/kafka-import   written last, so the import is complete if and only if it exists. It holds
///                       the metadata, transactions and groups, compressed with gzip for its CRC.
/// quorum/kafka-source   the header of that file, which remains after the first start
/// ```
public final class PendingImport {
    static final String MARKER = "import-pending";

    private static final String FILE = "kafka-import";
    private static final String SOURCE_FILE = "kafka-source";
    private static final int BUFFER_BYTES = 64 * 1024;

    private final Path file;
    private final Collection<Path> directories;
    private final ImportFileCodec.Header header;

    private PendingImport(Path file, Collection<Path> directories, ImportFileCodec.Header header) {
        this.file = file;
        this.directories = directories;
        this.header = header;
    }

    /// Returns the import that the node's directories hold; empty if there is none. Writes nothing.
    ///
    /// @param directoryIds the IDs in the `meta.properties` of the directories that have one
    /// @throws ImportException if the import is incomplete, not all of its directories are given,
    ///   or Kafka has run since, even if the node has run too
    public static Optional<PendingImport> find(
            Collection<Path> directories, Path metadataDir, Map<Path, Uuid> directoryIds) {
        var file = fileIn(metadataDir);
        var marked = directories.stream().filter(PendingImport::isMarked).toList();
        if (!Files.exists(file)) {
            if (marked.isEmpty()) {
                checkCompleted(metadataDir);
                return Optional.empty();
            }
            throw new ImportException(
                    "%s holds an import from Kafka that did not complete, or whose metadata is not in %s; nothing was changed: repeat moldau import, or give the directories in the same order as to it"
                            .formatted(marked.getFirst(), metadataDir));
        }
        ImportFileCodec.Header header;
        try (var in = open(file)) {
            header = ImportFileCodec.readHeader(in);
        } catch (IOException e) {
            throw unreadable(file, e);
        }
        var imported = new HashSet<>(header.directoryIds());
        if (!directoryIds.values().containsAll(imported)
                || !marked.stream()
                        .allMatch(directory -> imported.contains(directoryIds.get(directory)))) {
            throw new ImportException(
                    "the import from Kafka in %s wrote %s directories, which are not the ones that are configured; nothing was changed: give the same directories as to moldau import"
                            .formatted(metadataDir, imported.size()));
        }
        var _ = SourceCheck.run(header.source());
        return Optional.of(new PendingImport(file, directories, header));
    }

    /// Rejects a completed import if Kafka has run since, as it has after a rehearsal. The node may
    /// have accepted writes of its own, so only the operator knows which data is current.
    private static void checkCompleted(Path metadataDir) {
        var file = fileIn(metadataDir).resolveSibling(SOURCE_FILE);
        ImportFileCodec.Source source;
        try (var in = open(file)) {
            source = ImportFileCodec.readHeader(in).source();
        } catch (IOException _) {
            return; // The node was not imported, or the file was deleted.
        }
        try {
            var _ = SourceCheck.run(source);
        } catch (ImportException outdated) {
            throw new ImportException(
                    "Kafka has run on %s since it was imported into %s, which lacks anything that clients wrote to Kafka since; nothing was changed: after a rehearsal, stop Kafka and run moldau import into new directories on all nodes. If this directory has your current data, delete %s and start again"
                            .formatted(
                                    Path.of(source.metadataLog()).getParent(), metadataDir, file),
                    outdated);
        }
    }

    /// Keeps the check of a completed import in effect for a quorum directory that replaces
    /// another.
    public static void copySource(Path quorum, Path replacement) throws IOException {
        if (Files.exists(quorum.resolve(SOURCE_FILE))) {
            DurableFiles.sync(
                    Files.copy(quorum.resolve(SOURCE_FILE), replacement.resolve(SOURCE_FILE)));
            DurableFiles.sync(replacement);
        }
    }

    static boolean isMarked(Path directory) {
        return Files.exists(directory.resolve(MARKER));
    }

    static Path fileIn(Path metadataDir) {
        return metadataDir.resolve(NodeDirectories.QUORUM_DIR_NAME).resolve(FILE);
    }

    /// Completes an import atomically and durably.
    static void write(
            Path metadataDir, ImportFileCodec.Header header, Map<String, List<ImportEntry>> parts)
            throws IOException {
        writeFile(fileIn(metadataDir), header, parts);
    }

    private static void writeFile(
            Path file, ImportFileCodec.Header header, Map<String, List<ImportEntry>> parts)
            throws IOException {
        var temporary = file.resolveSibling(FILE + ".tmp");
        try (var out =
                new BufferedOutputStream(
                        new GZIPOutputStream(Files.newOutputStream(temporary), BUFFER_BYTES))) {
            ImportFileCodec.writeHeader(header, out);
            for (var part : parts.entrySet()) {
                ImportFileCodec.writePart(part.getKey(), part.getValue(), out);
            }
        }
        DurableFiles.sync(temporary);
        DurableFiles.rename(temporary, file);
    }

    private static InputStream open(Path file) throws IOException {
        var raw = Files.newInputStream(file);
        try {
            return new BufferedInputStream(new GZIPInputStream(raw, BUFFER_BYTES));
        } catch (IOException e) {
            raw.close();
            throw e;
        }
    }

    private static ImportException unreadable(Path file, IOException cause) {
        return new ImportException(
                "%s cannot be read (%s): repeat moldau import".formatted(file, cause.getMessage()),
                cause);
    }

    public ImportOffer offer() {
        return header.offer();
    }

    /// Returns the nodes that bootstrap the cluster without waiting for the other configured
    /// addresses; empty unless the import was told of lost nodes.
    public Set<Integer> initialNodes() {
        return header.initialNodes();
    }

    ImportFileCodec.Source source() {
        return header.source();
    }

    /// Verifies the whole file and returns the entries of the given parts.
    Map<String, List<ImportEntry>> entries(Predicate<String> parts) {
        try (var in = open(file)) {
            ImportFileCodec.readHeader(in);
            var entries = new HashMap<String, List<ImportEntry>>();
            for (var chunk : ImportFileCodec.readChunks(in, parts)) {
                entries.computeIfAbsent(chunk.part(), _ -> new ArrayList<>())
                        .addAll(chunk.entries());
            }
            return entries;
        } catch (IOException e) {
            throw unreadable(file, e);
        }
    }

    /// Turns the directories into ordinary ones. Must be called before the node accepts a write.
    void finish() {
        try {
            for (var directory : directories) {
                if (Files.deleteIfExists(directory.resolve(MARKER))) {
                    DurableFiles.sync(directory);
                }
            }
            writeFile(file.resolveSibling(SOURCE_FILE), header, Map.of());
            Files.delete(file);
            DurableFiles.sync(file.toAbsolutePath().getParent());
        } catch (IOException e) {
            throw new ImportException(
                    "the import from Kafka cannot be completed (%s): check the permissions of the data directories"
                            .formatted(e),
                    e);
        }
    }
}
