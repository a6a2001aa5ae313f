package io.moldau.metadata.codec;

import io.moldau.metadata.ImportCommand.LoadImportChunk;
import io.moldau.metadata.ImportEntry;
import io.moldau.metadata.ImportOffer;
import io.moldau.proto.kafkaimport.Chunk;
import io.moldau.proto.kafkaimport.ImportFileHeader;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;

/// The content of the file that `moldau import` leaves for the first start of a node: a header, and
/// the node's copy of each part in chunks that fit into the metadata log.
public final class ImportFileCodec {
    private static final int VERSION = 2;
    private static final int CHUNK_BYTES = 512 * 1024;

    /// An offer is one command, and the first one is subject to the initial limit of 2 MiB.
    private static final int OFFER_BYTES_MAX = 1_900_000;

    private ImportFileCodec() {}

    /// @param directoryIds the IDs of all directories that the import wrote
    /// @param source [Source#UNKNOWN] in version 1
    /// @param initialNodes if nodes are lost, Kafka's remaining controllers; otherwise empty
    public record Header(
            List<Uuid> directoryIds, ImportOffer offer, Source source, Set<Integer> initialNodes) {}

    /// The state of the Kafka node when it was imported.
    ///
    /// @param metadataLog the absolute path of its metadata log
    /// @param fileSizes the sizes of that log's files, by name
    public record Source(String metadataLog, Map<String, Long> fileSizes, long readAtMs) {
        public static final Source UNKNOWN = new Source("", Map.of(), 0);
    }

    public static void writeHeader(Header header, OutputStream out) throws IOException {
        ImportFileHeader.newBuilder()
                .setVersion(VERSION)
                .addAllDirectoryIds(
                        header.directoryIds().stream().map(ProtoValues::toProto).toList())
                .setOffer(ImportCodec.encodeOffer(header.offer()))
                .setSource(
                        ImportFileHeader.Source.newBuilder()
                                .setMetadataLog(header.source().metadataLog())
                                .putAllFileSizes(header.source().fileSizes())
                                .setReadAtMs(header.source().readAtMs()))
                .addAllInitialNodes(header.initialNodes())
                .build()
                .writeDelimitedTo(out);
    }

    public static void writePart(String part, List<ImportEntry> entries, OutputStream out)
            throws IOException {
        for (var chunk : split(part, entries)) {
            ImportCodec.encodeChunk(chunk).writeDelimitedTo(out);
        }
    }

    /// Divides a part into chunks that fit into the metadata log. Returns at least one.
    public static List<LoadImportChunk> split(String part, List<ImportEntry> entries) {
        var chunks = new ArrayList<LoadImportChunk>();
        int first = 0;
        long bytes = 0;
        for (int i = 0; i < entries.size(); i++) {
            int size = ImportCodec.encodeEntry(entries.get(i)).getSerializedSize();
            if (bytes > 0 && bytes + size > CHUNK_BYTES) {
                chunks.add(new LoadImportChunk(part, entries.subList(first, i), false));
                first = i;
                bytes = 0;
            }
            bytes += size;
        }
        chunks.add(new LoadImportChunk(part, entries.subList(first, entries.size()), true));
        return chunks;
    }

    /// Returns true if the offer fits into the metadata log.
    public static boolean fits(ImportOffer offer) {
        return ImportCodec.encodeOffer(offer).getSerializedSize() <= OFFER_BYTES_MAX;
    }

    public static Header readHeader(InputStream in) throws IOException {
        var header = ImportFileHeader.parseDelimitedFrom(in);
        if (header == null || header.getVersion() < 1 || header.getVersion() > VERSION) {
            throw new IOException("it was written by another version of Moldau");
        }
        var source = header.getSource();
        return new Header(
                header.getDirectoryIdsList().stream().map(ProtoValues::fromProto).toList(),
                ImportCodec.decodeOffer(header.getOffer()),
                new Source(source.getMetadataLog(), source.getFileSizesMap(), source.getReadAtMs()),
                Set.copyOf(header.getInitialNodesList()));
    }

    /// Reads to the end of the stream, after the header, and returns the chunks of the given parts.
    public static List<LoadImportChunk> readChunks(InputStream in, Predicate<String> parts)
            throws IOException {
        var chunks = new ArrayList<LoadImportChunk>();
        for (var chunk = Chunk.parseDelimitedFrom(in);
                chunk != null;
                chunk = Chunk.parseDelimitedFrom(in)) {
            if (parts.test(chunk.getPart())) {
                chunks.add(ImportCodec.decodeChunk(chunk));
            }
        }
        return chunks;
    }
}
