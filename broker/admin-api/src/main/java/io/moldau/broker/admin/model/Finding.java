package io.moldau.broker.admin.model;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// One result of `moldau cluster check`.
///
/// @param check the id of a [Check], or of one that a later release has added
/// @param node null if the finding is about the cluster
/// @param remedy null only if the status is `OK`
public record Finding(
        String check,
        Status status,
        @Nullable Integer node,
        String message,
        @Nullable String remedy) {

    /// In order of severity.
    public enum Status {
        OK,
        WARNING,
        UNCHECKED,
        FAILED
    }

    /// The checks, in the order of the output. Their ids are a public interface.
    public enum Check {
        HEALTH,
        REPLICAS,
        VOTERS,
        RACKS,
        MACHINES,
        CLIENT_PORTS,
        CLUSTER_PORT,
        ADMIN_PORT,
        ACLS,
        DESCRIPTORS,
        STORAGE,
        SYNCS,
        CODECS,
        CLOCKS,
        BACKUPS;

        public String id() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        public Finding ok(String message) {
            return new Finding(id(), Status.OK, null, message, null);
        }

        public Finding warning(String message, String remedy) {
            return new Finding(id(), Status.WARNING, null, message, remedy);
        }

        public Finding unchecked(String message, String remedy) {
            return new Finding(id(), Status.UNCHECKED, null, message, remedy);
        }

        public Finding failed(String message, String remedy) {
            return new Finding(id(), Status.FAILED, null, message, remedy);
        }
    }

    public Finding onNode(int id) {
        return new Finding(check, status, id, message, remedy);
    }
}
