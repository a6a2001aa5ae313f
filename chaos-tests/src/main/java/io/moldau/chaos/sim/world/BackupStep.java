package io.moldau.chaos.sim.world;

import io.moldau.broker.backup.format.BackupKeys;
import io.moldau.metadata.MetadataCommand;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The requests to the store and the commands of which backups, deletions and restores consist.
public enum BackupStep {
    PUT_METADATA,
    PUT_PIECE,
    PUT_LOG_LIST,
    PUT_MANIFEST,
    PUT_SEGMENT,
    READ_METADATA,
    READ_PIECE,
    READ_LOG_LIST,
    READ_MANIFEST,
    READ_SEGMENT,
    DELETE_METADATA,
    DELETE_PIECE,
    DELETE_LOG_LIST,
    DELETE_MANIFEST,
    LIST,
    REQUEST,
    BEGIN,
    REPORT,
    FAIL,
    COMPLETE,
    PUBLISH,
    DELETE,
    FORGET,
    SETTLE,
    BEGIN_RESTORE,
    REPORT_RESTORE,
    PUBLISH_TOPICS,
    LOAD_METADATA,
    END_RESTORE,
    END_INHERITANCE;

    private static final Set<BackupStep> STORE_REQUESTS = EnumSet.range(PUT_METADATA, LIST);

    public boolean isStoreRequest() {
        return STORE_REQUESTS.contains(this);
    }

    /// @param verb `PUT`, `READ` or `DELETE`
    public static Optional<BackupStep> of(String verb, String key) {
        var kinds =
                Map.of(
                        BackupKeys.METADATA,
                        "METADATA",
                        BackupKeys.RECORDS,
                        "PIECE",
                        BackupKeys.LOGS,
                        "LOG_LIST",
                        BackupKeys.MANIFESTS,
                        "MANIFEST");
        for (var kind : kinds.entrySet()) {
            if (key.contains(kind.getKey())) {
                return named(verb + "_" + kind.getValue());
            }
        }
        return named(verb + "_SEGMENT");
    }

    public static Optional<BackupStep> of(MetadataCommand command) {
        return command instanceof MetadataCommand.ChangeBackups(var change)
                ? named(change.getKindCase().name())
                : Optional.of(LOAD_METADATA);
    }

    private static Optional<BackupStep> named(String name) {
        return Stream.of(values()).filter(step -> step.name().equals(name)).findFirst();
    }
}
