package io.moldau.broker.share.core;

import org.jspecify.annotations.Nullable;

/// A member's acknowledgement of consecutive records. Both offsets are inclusive.
public record Acknowledgement(long first, long last, Type type) {
    public enum Type {
        /// The offset has no record.
        GAP(0),
        ACCEPT(1),
        RELEASE(2),
        REJECT(3),
        RENEW(4);

        private static final Type[] ALL = values();

        private final byte id;

        Type(int id) {
            this.id = (byte) id;
        }

        /// Returns the value in ShareFetch and ShareAcknowledge requests.
        public byte id() {
            return id;
        }

        /// Returns null if the protocol does not define the value.
        public static @Nullable Type forId(byte id) {
            return id >= 0 && id < ALL.length ? ALL[id] : null;
        }
    }
}
