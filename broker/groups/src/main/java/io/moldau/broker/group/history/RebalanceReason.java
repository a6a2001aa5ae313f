package io.moldau.broker.group.history;

/// A reason for a rebalance.
///
/// @param memberId the member that caused it; empty if no member did
/// @param clientId that member's client id
/// @param text a description, as a sentence without the final period. Anything that can name a
///   topic must follow a colon and a space, because not every user may read it
public record RebalanceReason(Kind kind, String memberId, String clientId, String text) {
    /// The text contains strings from clients, so its length is limited.
    private static final int CHARS_MAX = 400;

    public enum Kind {
        JOINED(""),
        CAME_BACK(""),
        RESTARTED(
                "Set a unique group.instance.id for each consumer, so that a consumer that restarts"
                        + " within its session timeout keeps its partitions. If it did not restart, it has probably exceeded max.poll.interval.ms, which not all clients report."),
        LEFT(""),
        STOPPED_POLLING(
                "Processing the records took longer than max.poll.interval.ms: reduce"
                        + " max.poll.records or increase max.poll.interval.ms."),
        SILENT(
                "The consumer's process, host or network failed. The time to detect this is"
                        + " session.timeout.ms, or the group's consumer.session.timeout.ms with the"
                        + " consumer protocol, or its streams.session.timeout.ms with the"
                        + " streams protocol."),
        SUBSCRIPTION(""),
        TOPICS(""),
        COORDINATOR(""),
        /// The group was upgraded or downgraded.
        PROTOCOL(""),
        /// The member rejoined because of a rebalance that had another reason.
        CALLED_BACK(""),
        /// A task of a streams group starts or completes its warm-up.
        WARM_UP(""),
        OTHER("");

        private final String advice;

        Kind(String advice) {
            this.advice = advice;
        }

        /// Returns a recommendation if a setting can help; otherwise an empty string.
        public String advice() {
            return advice;
        }
    }

    public RebalanceReason {
        text = text.length() <= CHARS_MAX ? text : text.substring(0, CHARS_MAX);
    }

    /// Creates a reason that no member caused.
    public static RebalanceReason of(Kind kind, String text) {
        return new RebalanceReason(kind, "", "", text);
    }

    RebalanceReason reclassified(Kind newKind, String suffix) {
        return new RebalanceReason(newKind, memberId, clientId, text + suffix);
    }
}
