package org.apache.ratis.server.impl;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/// Checks that the corrections are in effect, and gives them access to Ratis's private fields.
public final class Corrections {
    /// Implemented by the transport, which sees the vote requests of other nodes.
    public interface Transport {
        /// Returns true if a candidate has just asked for this node's vote with an older log.
        boolean hasRejectedCandidate();
    }

    private Corrections() {}

    /// @throws IllegalStateException if Ratis's own jar precedes Moldau's classes on the class path
    public static void check() {
        try {
            var _ = RaftServerImpl.class.getDeclaredField("CHANGED_BY_MOLDAU");
        } catch (NoSuchFieldException unchanged) {
            throw new IllegalStateException(
                    "Apache Ratis was loaded without Moldau's corrections; put Moldau's jar before"
                            + " ratis-server on the class path",
                    unchanged);
        }
    }

    static VarHandle field(Class<?> owner, String name) {
        try {
            return MethodHandles.privateLookupIn(owner, MethodHandles.lookup())
                    .unreflectVarHandle(owner.getDeclaredField(name));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this version of Ratis is not supported", e);
        }
    }
}
