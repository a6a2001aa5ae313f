package io.moldau.quorum.bootstrap;

import io.moldau.env.DurableFiles;
import io.moldau.env.TextFile;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.NodeImage;
import io.moldau.quorum.MetadataQuorum;
import io.moldau.quorum.bootstrap.DiscoveryResponse.MemberProgress;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The latest registration and commit index that this node has seen of each other member. They are
/// stored in `members.properties`, because a node that restarts needs them before an election, and
/// applies its log only afterwards. An outdated file is harmless: both values only grow.
/// Thread-safe.
public final class KnownProgress {
    private static final Logger LOGGER = LoggerFactory.getLogger(KnownProgress.class);
    private static final String FILE = "members.properties";

    private final Path file;
    private final Uuid self;
    private final Map<Uuid, MemberProgress> members = new ConcurrentHashMap<>();

    // Guarded by this object's lock.
    private String storedText = "";
    private boolean isFailing;

    /// @param self this node's directory id
    public KnownProgress(Path directory, Uuid self) {
        this.file = directory.resolve(FILE);
        this.self = self;
    }

    /// Reads the file. Returns false if it is missing or corrupt.
    public boolean load() {
        if (!Files.exists(file)) {
            return false;
        }
        try {
            TextFile.properties(file).entrySet().stream()
                    .map(line -> parse(line.getKey(), line.getValue()))
                    .toList()
                    .forEach(this::add);
            return true;
        } catch (IOException | IllegalArgumentException e) {
            LOGGER.atWarn()
                    .addKeyValue("file", file)
                    .addKeyValue("reason", e.getMessage())
                    .log("ignored an unreadable file; it is rebuilt from the metadata");
            return false;
        }
    }

    private static MemberProgress parse(String directoryId, String value) {
        var fields = value.split(",", -1);
        if (fields.length != 3 || !fields[2].equals(checksum(directoryId, fields[0], fields[1]))) {
            throw new IllegalArgumentException("the line of %s is corrupt".formatted(directoryId));
        }
        return new MemberProgress(
                Uuid.fromString(directoryId),
                Uuid.fromString(fields[0]),
                Long.parseLong(fields[1]));
    }

    private static String line(MemberProgress member) {
        var directoryId = member.directoryId().toString();
        var incarnation = member.incarnation().toString();
        var index = Long.toString(member.commitIndex());
        return "%s=%s,%s,%s\n"
                .formatted(
                        directoryId, incarnation, index, checksum(directoryId, incarnation, index));
    }

    /// A changed digit would otherwise stop a healthy node.
    private static String checksum(String... fields) {
        var crc = new CRC32C();
        crc.update(String.join(",", fields).getBytes(StandardCharsets.UTF_8));
        return Long.toHexString(crc.getValue());
    }

    public Optional<MemberProgress> of(Uuid directoryId) {
        return Optional.ofNullable(members.get(directoryId));
    }

    public List<MemberProgress> all() {
        return List.copyOf(members.values());
    }

    /// Returns the progress that this node reports in its discovery responses.
    ///
    /// @param quorum null until the node has caught up
    public List<MemberProgress> toReport(@Nullable MetadataQuorum quorum) {
        if (quorum != null) {
            update(quorum.image(), quorum.commitIndexes());
        }
        if (quorum == null || !quorum.isLeader()) {
            return all();
        }
        // A node that is not a member may join again only if the leader lists it.
        var registered = quorum.image().nodes().values().stream().map(NodeImage::directoryId);
        var directories = registered.collect(Collectors.toSet());
        return all().stream().filter(member -> directories.contains(member.directoryId())).toList();
    }

    /// Adds the registrations in `image`. Does not block.
    ///
    /// @param commitIndexes by directory id
    /// @return true if one of the registrations is new
    public boolean update(ClusterImage image, Map<Uuid, Long> commitIndexes) {
        boolean hasNew = false;
        for (var node : image.nodes().values()) {
            long index = commitIndexes.getOrDefault(node.directoryId(), -1L);
            hasNew |= add(new MemberProgress(node.directoryId(), node.incarnation(), index));
        }
        return hasNew;
    }

    private boolean add(MemberProgress seen) {
        if (seen.directoryId().equals(self)) {
            return false;
        }
        var before = members.get(seen.directoryId());
        var after = members.merge(seen.directoryId(), seen, KnownProgress::latest);
        return before == null || !before.incarnation().equals(after.incarnation());
    }

    /// A node that replays its log sees older registrations again.
    private static MemberProgress latest(MemberProgress known, MemberProgress seen) {
        boolean isLater =
                DirectoryHistory.generationOf(seen.incarnation())
                        > DirectoryHistory.generationOf(known.incarnation());
        return new MemberProgress(
                known.directoryId(),
                isLater ? seen.incarnation() : known.incarnation(),
                Math.max(known.commitIndex(), seen.commitIndex()));
    }

    /// Forgets the directories that are not registered in `image`, which must be current.
    void retainRegistered(ClusterImage image) {
        var registered = image.nodes().values().stream().map(NodeImage::directoryId);
        members.keySet().retainAll(registered.collect(Collectors.toSet()));
    }

    /// Writes the file if it has changed. A failure is only logged, because a node must be able to
    /// run on a full disk.
    synchronized void store() {
        var text = all().stream().map(KnownProgress::line).sorted().collect(Collectors.joining());
        if (text.equals(storedText)) {
            return;
        }
        try {
            DurableFiles.write(file, text);
            storedText = text;
            isFailing = false;
        } catch (IOException e) {
            if (!isFailing) {
                LOGGER.atWarn()
                        .addKeyValue("file", file)
                        .addKeyValue("reason", e.getMessage())
                        .log("failed to store the progress of the other nodes; check the disk");
            }
            isFailing = true;
        }
    }
}
