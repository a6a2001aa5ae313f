package io.moldau.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.history.MicroOp.PolledRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Each test changes a correct restore of one history so that it violates one rule.
class RestoreCheckerTest {
    private static final long BEGUN = 100;
    private static final long COMPLETED = 200;

    /// Key 0 has plain records. Keys 1 and 2 have a transaction that commits before the backup
    /// (value 10), an aborted one (11), one that commits during the backup (12), and one whose
    /// client does not learn that it was aborted (13).
    private static final String HISTORY =
            """
            {:time 1, :process 0, :type :invoke, :f :send, :value [[:send 0 0] [:send 0 1]]}
            {:time 2, :process 0, :type :ok, :f :send, :value [[:send 0 [0 0]] [:send 0 [1 1]]]}
            {:time 3, :process 1, :type :invoke, :f :poll, :value [[:poll]]}
            {:time 4, :process 1, :type :ok, :f :poll, :value [[:poll {0 [[0 0]]}]], :group "members", :committed {0 1}}
            {:time 5, :process 2, :type :invoke, :f :txn, :value [[:send 1 10] [:send 2 10]]}
            {:time 6, :process 2, :type :ok, :f :txn, :value [[:send 1 [0 10]] [:send 2 [0 10]]], :group "txn", :committed {1 1}}
            {:time 7, :process 2, :type :invoke, :f :txn, :value [[:send 1 11] [:send 2 11]]}
            {:time 8, :process 2, :type :fail, :f :txn, :value [[:send 1 11] [:send 2 11]]}
            {:time 90, :process 2, :type :invoke, :f :txn, :value [[:send 1 12] [:send 2 12]]}
            {:time 110, :process 2, :type :ok, :f :txn, :value [[:send 1 [4 12]] [:send 2 [4 12]]], :group "txn", :committed {1 5}}
            {:time 111, :process 2, :type :invoke, :f :txn, :value [[:send 1 13] [:send 2 13]]}
            {:time 112, :process 2, :type :info, :f :txn, :value [[:send 1 [6 13]] [:send 2 [6 13]]]}
            {:time 120, :process 0, :type :invoke, :f :send, :value [[:send 0 2] [:send 0 3]]}
            {:time 121, :process 0, :type :ok, :f :send, :value [[:send 0 [2 2]] [:send 0 [3 3]]]}
            {:time 210, :process 3, :type :invoke, :f :txn, :value [[:send 1 14] [:send 2 14]]}
            {:time 211, :process 3, :type :ok, :f :txn, :value [[:send 1 [8 14]] [:send 2 [8 14]]]}
            {:time 300, :process 4, :type :invoke, :f :poll, :value [[:poll]]}
            {:time 301, :process 4, :type :ok, :f :poll, :value [[:poll {0 [[0 0] [1 1] [2 2] [3 3]], 1 [[0 10] [4 12] [8 14]], 2 [[0 10] [4 12] [8 14]]}]]}
            """;

    private final Map<Long, RestoredState.Partition> partitions = new TreeMap<>();
    private final Map<String, Map<Long, Long>> offsets = new TreeMap<>();
    @TempDir private Path directory;

    @BeforeEach
    void restoreCorrectly() {
        restore(0, 2, record(0, 0), record(1, 1));
        restoreBoth(6, record(0, 10));
        offsets.put("members", Map.of(0L, 1L));
        offsets.put("txn", Map.of(1L, 1L));
    }

    private static PolledRecord record(long offset, long value) {
        return new PolledRecord(offset, value);
    }

    private void restore(long key, long endOffset, PolledRecord... records) {
        partitions.put(key, new RestoredState.Partition(List.of(records), endOffset, endOffset));
    }

    private void restoreBoth(long endOffset, PolledRecord... records) {
        restore(1, endOffset, records);
        restore(2, endOffset, records);
    }

    private RestoreCheckResult check() throws IOException {
        var history = Files.writeString(directory.resolve("history.edn"), HISTORY);
        return RestoreChecker.check(
                history, new RestoredState(partitions, offsets), BEGUN, COMPLETED);
    }

    private void assertOnly(String kind, String detail) throws IOException {
        assertThat(check().anomalies())
                .isNotEmpty()
                .allSatisfy(anomaly ->
                        assertThat(anomaly.toString()).startsWith(kind + ": ").contains(detail));
    }

    @Test
    void aTransactionThatCommitsDuringTheBackupMayBeAbsent() throws IOException {
        assertThat(check()).isEqualTo(new RestoreCheckResult(List.of(), Map.of(), 4, 1, 0, 2));
    }

    @Test
    void aTransactionThatCommitsDuringTheBackupMayBePresent() throws IOException {
        restoreBoth(6, record(0, 10), record(4, 12));
        offsets.put("txn", Map.of(1L, 5L));

        assertThat(check()).isEqualTo(new RestoreCheckResult(List.of(), Map.of(), 6, 2, 0, 2));
    }

    @Test
    void markersMayHaveTheOffsetsOfLaterRecords() throws IOException {
        restore(0, 3, record(0, 0), record(1, 1));

        assertThat(check().anomalies()).isEmpty();
    }

    @Test
    void findsATornTransaction() throws IOException {
        restore(1, 6, record(0, 10), record(4, 12));
        offsets.put("txn", Map.of(1L, 5L));

        assertOnly("torn-transaction", "value 12 of key 2");
    }

    @Test
    void findsAnAbortedTransaction() throws IOException {
        restoreBoth(6, record(0, 10), record(2, 11));

        assertOnly("aborted-read", "its txn failed");
    }

    @Test
    void findsATransactionWithAnUnknownOutcomeThatTheOriginalClusterAborted() throws IOException {
        restoreBoth(8, record(0, 10), record(6, 13));

        assertOnly("aborted-read", "never committed");
        assertThat(check().openTransactions()).isEqualTo(1);
    }

    @Test
    void findsARecordThatWasNeverSent() throws IOException {
        restore(1, 6, record(0, 10), record(3, 99));

        assertOnly("unexpected-write", "value 99 of key 1 was never sent");
    }

    @Test
    void findsARecordThatIsNewerThanTheBackup() throws IOException {
        restoreBoth(10, record(0, 10), record(8, 14));

        assertOnly("unexpected-write", "after the backup was complete");
    }

    @Test
    void findsAMissingRecordThatWasAcknowledgedBeforeTheBackup() throws IOException {
        restore(0, 1, record(0, 0));

        assertOnly("lost-write", "value 1 of key 0");
    }

    @Test
    void findsAMissingTransactionThatWasAcknowledgedBeforeTheBackup() throws IOException {
        restoreBoth(6);
        offsets.remove("txn");

        assertOnly("lost-write", "value 10");
    }

    @Test
    void findsAGapInALog() throws IOException {
        restore(0, 4, record(0, 0), record(1, 1), record(3, 3));

        assertOnly("lost-write", "at a lower offset than a visible record");
    }

    @Test
    void findsARecordAtAnotherOffset() throws IOException {
        restore(0, 2, record(0, 1), record(1, 0));

        assertOnly("inconsistent-offsets", "has moved");
    }

    @Test
    void findsADuplicate() throws IOException {
        restore(2, 6, record(0, 10), record(3, 10));

        assertOnly("duplicate", "value 10 of key 2");
    }

    @Test
    void findsAHangingTransaction() throws IOException {
        partitions.put(2L, new RestoredState.Partition(List.of(record(0, 10)), 4, 5));

        assertOnly("hanging-transaction", "open at offset 4");
    }

    @Test
    void findsTheOffsetOfATransactionWithoutItsRecords() throws IOException {
        offsets.put("txn", Map.of(1L, 5L));

        assertOnly("mismatched-commit", "transactions committed offset 1");
    }

    @Test
    void findsTheRecordsOfATransactionWithoutItsOffset() throws IOException {
        restoreBoth(6, record(0, 10), record(4, 12));

        assertOnly("mismatched-commit", "transactions committed offset 5");
    }

    @Test
    void findsAMissingCommitOfAMember() throws IOException {
        offsets.remove("members");

        assertOnly("commit-went-back", "group members");
    }

    @Test
    void findsACommittedOffsetBeyondTheRestoredRecords() throws IOException {
        offsets.put("members", Map.of(0L, 3L));

        assertOnly("mismatched-commit", "the record before it is missing");
    }
}
