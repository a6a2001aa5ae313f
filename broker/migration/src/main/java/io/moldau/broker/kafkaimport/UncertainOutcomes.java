package io.moldau.broker.kafkaimport;

import static io.moldau.broker.config.definition.TransactionSettings.IMPORT_OUTCOMES;

import io.moldau.broker.kafkaimport.OfferedLogs.Open;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The operator's decisions on records whose outcome Kafka's logs do not determine. A wrong guess
/// would tear a transaction, so the import does not continue without a decision.
final class UncertainOutcomes {
    private static final Logger LOGGER = LoggerFactory.getLogger(UncertainOutcomes.class);
    private static final String LIKELY = "likely";
    private static final int LISTED_MAX = 20;

    private final List<String> decisions;
    private final Set<String> undecided = new TreeSet<>();

    /// @param decisions the value of `import.transaction.outcomes`
    UncertainOutcomes(List<String> decisions) {
        this.decisions = decisions;
    }

    /// Rejects a mistyped decision, in whose place the likely outcome could apply.
    ///
    /// @param all the records without a marker in the whole cluster
    void checkKnown(List<Open> all) {
        var unknown = new TreeSet<>(decisions);
        unknown.remove(LIKELY);
        for (var open : all) {
            unknown.remove(entry(open, true));
            unknown.remove(entry(open, false));
        }
        if (!unknown.isEmpty()) {
            throw new ImportException(
                    "%s names %s, but there are no such records without a marker: correct the partition or the producer id"
                            .formatted(IMPORT_OUTCOMES.name(), String.join(",", unknown)));
        }
    }

    /// Returns true to commit the records. The result is valid only if [#checkDecided()] passes.
    boolean decide(String transactionalId, Open open, boolean isLikelyCommit, String reason) {
        boolean isOverruled = decisions.contains(entry(open, !isLikelyCommit));
        boolean isCommit = isLikelyCommit != isOverruled;
        boolean isDecided = decisions.contains(entry(open, isCommit)) || decisions.contains(LIKELY);
        if (!isDecided) {
            undecided.add(entry(open, isLikelyCommit));
        }
        LOGGER.atWarn()
                .addKeyValue("transactionalId", transactionalId)
                .addKeyValue("partition", open.partition())
                .addKeyValue("producer", open.records().producer())
                .addKeyValue(isDecided ? "outcome" : "likelyOutcome", outcome(isCommit))
                .addKeyValue("reason", reason)
                .log(
                        "outcome of an imported transaction is uncertain; check the producer's last records");
        return isCommit;
    }

    /// Rejects a decision that would otherwise be ignored.
    void checkNotContradicted(Open open, boolean isCommit) {
        if (decisions.contains(entry(open, !isCommit))) {
            throw new ImportException(
                    "%s names %s, but Kafka's logs or another entry determine the outcome %s: remove the entry"
                            .formatted(
                                    IMPORT_OUTCOMES.name(),
                                    entry(open, !isCommit),
                                    outcome(isCommit)));
        }
    }

    /// @throws ImportException if some records have no decision
    void checkDecided() {
        if (undecided.isEmpty()) {
            return;
        }
        var listed = String.join(",", undecided.stream().limit(LISTED_MAX).toList());
        throw new ImportException(
                ("Kafka left records without a transaction marker, and its logs do not prove whether they were committed."
                                + " The likely outcomes are %s%s; the warnings above give the reasons. Nothing is lost, and the other nodes wait."
                                + " Start this node again with --override %s=%s to accept them, or with a corrected list as the value")
                        .formatted(
                                listed,
                                undecided.size() > LISTED_MAX ? " and more" : "",
                                IMPORT_OUTCOMES.name(),
                                LIKELY));
    }

    private static String entry(Open open, boolean isCommit) {
        long producerId = open.records().producer().producerId();
        return "%s:%s:%s".formatted(open.partition(), producerId, outcome(isCommit));
    }

    private static String outcome(boolean isCommit) {
        return isCommit ? "commit" : "abort";
    }
}
