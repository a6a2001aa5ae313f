package io.moldau.chaos.harness;

import java.util.List;

/// Deliberate bugs in share groups, which the simulation must find.
final class PlantedShareBugs {
    private static final String SHARE = "broker/core/src/main/java/io/moldau/broker/share/";
    private static final String STATE_MACHINE = SHARE + "core/SharePartition.java";

    static final List<PlantedBug> ALL =
            List.of(
                    bug(
                            "confirms an acknowledgement before it is saved",
                            SHARE + "ShareJob.java",
                            "awaitSave(driver, item::failAcknowledgements);",
                            "item.id();",
                            "after it was finished"),
                    bug(
                            "sends records before their delivery is saved",
                            SHARE + "ShareJob.java",
                            "awaitSave(driver, error -> {",
                            "java.util.Objects.hash(driver, (Consumer<ShareError>) error -> {",
                            "delivered"),
                    bug(
                            "accepts the save of a former leader",
                            "metadata-quorum/src/main/java/io/moldau/metadata/share/command/ShareGroupDecisions.java",
                            "return leaderEpoch == update.state().leaderEpoch()",
                            "return leaderEpoch >= update.state().leaderEpoch()",
                            "delivered"),
                    bug(
                            "treats an unknown outcome as saved",
                            SHARE + "ShareStateWriter.java",
                            "driver.onSaveCompleted(null)",
                            "driver.onSaveCompleted(new Outcome.Done())",
                            "delivered"),
                    bug(
                            "confirms a change with the save that was already in flight",
                            SHARE + "PendingSaves.java",
                            "if (hasUnsavedChanges) {",
                            "if (hasUnsavedChanges && !isSaving) {",
                            "delivered"),
                    bug(
                            "finishes a record whose dead letter failed",
                            SHARE + "DeadLetterWriter.java",
                            "failure != null || attempt.error() != null",
                            "failure != null",
                            "was lost"),
                    bug(
                            "finishes more records than the dead-letter batch has",
                            STATE_MACHINE,
                            "Math.min(range.last(), endOffset - 1)",
                            "range.last()",
                            "was lost"),
                    bug(
                            "forgets the delivery limit after a leader change",
                            STATE_MACHINE,
                            "case Available(int count, _) when count >= settings.deliveryLimit()",
                            "case Available(int count, _) when count > settings.deliveryLimit()",
                            "limit"),
                    bug(
                            "releases the locks of all members with one session",
                            STATE_MACHINE,
                            "&& acquired.memberId().equals(memberId) ? toReleased(acquired, nowMs)",
                            "? toReleased(acquired, nowMs)",
                            "while it was locked"),
                    bug(
                            "delivers aborted records",
                            SHARE + "ShareLogReader.java",
                            "batch.hasDataRecords() && !isAborted(batch, aborted)",
                            "batch.hasDataRecords()",
                            "aborted record"));

    private PlantedShareBugs() {}

    private static PlantedBug bug(
            String label, String source, String original, String replacement, String violation) {
        return new PlantedBug(
                label, source, original, replacement, List.of(), List.of(violation), List.of());
    }
}
