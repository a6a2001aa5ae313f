package io.moldau.quorum.ratis;

import static io.moldau.quorum.ratis.ScriptedServer.entry;
import static io.moldau.quorum.ratis.ScriptedServer.membership;

import java.io.IOException;
import java.nio.file.Path;
import org.apache.ratis.server.storage.RaftStorageImpl;

/// The faults of Ratis 3.3.0 that Moldau corrects, each as the shortest sequence of messages that
/// shows it. They use nothing of Moldau but [ScriptedServer].
public enum RatisFault {
    /// The truncation removes the memberships of the append that causes it.
    TRUNCATION_REMOVES_NEW_MEMBERSHIP("abc", "abc", "abcd") {
        @Override
        String observe(ScriptedServer server) throws IOException {
            server.append(0, membership(1, 0, "abc"), entry(1, 1));
            server.append(0, membership(2, 1, "abc>abcd"), membership(2, 2, "abcd"));
            return server.voters();
        }
    },

    /// A delayed append truncates nothing, but removes the later memberships.
    REPEATED_APPEND_REMOVES_MEMBERSHIP("abc", "abc", "abc>abcd") {
        @Override
        String observe(ScriptedServer server) throws IOException {
            server.append(0, membership(1, 0, "abc"), entry(1, 1), membership(1, 2, "abc>abcd"));
            server.append(0, entry(1, 1));
            return server.voters();
        }
    },

    /// The first chunk of a snapshot stores the leader's membership, and the transfer fails. The
    /// log has an uncommitted membership at the same index.
    STORED_MEMBERSHIP_PREVENTS_START("abc", "no start", "abc>abcd") {
        @Override
        String observe(ScriptedServer server) throws IOException {
            server.append(-1, membership(1, 0, "abc"), membership(1, 1, "abc>abcd"));
            var storage = (RaftStorageImpl) server.division().getRaftStorage();
            storage.writeRaftConfiguration(membership(2, 1, "abc"));
            try {
                server.restart();
                return server.voters();
            } catch (IOException | RuntimeException failed) {
                return "no start";
            }
        }
    };

    private final String members;
    final String seenInRatis;
    final String right;

    RatisFault(String members, String seenInRatis, String right) {
        this.members = members;
        this.seenInRatis = seenInRatis;
        this.right = right;
    }

    abstract String observe(ScriptedServer server) throws IOException;

    /// Returns what the fault called `name` shows with the Ratis of this class's loader.
    public static String run(String name, Path directory) throws IOException {
        var fault = valueOf(name);
        try (var server = new ScriptedServer(directory, fault.members)) {
            return fault.observe(server);
        }
    }
}
