package io.moldau.broker.admin.records;

import io.moldau.broker.admin.model.RecordModel.TransactionOutcome;
import io.moldau.broker.records.codec.RecordView;
import io.moldau.broker.records.filter.RecordSelector;
import io.moldau.broker.records.filter.Verdict;
import io.moldau.broker.records.value.CodecException;
import java.util.List;

/// Which records a read returns, and how it decodes them.
///
/// @param isCommittedOnly whether to omit the records of aborted and open transactions
record RecordSelection(
        String topic,
        RecordSelector selector,
        RecordView.Decoders decoders,
        boolean isCommittedOnly) {
    RecordView view(StoredRecord record) {
        var view = record.view(topic, decoders);
        if (selector.selectsOnlyUndecodable()) {
            var _ = view.check(); // Adds the reason to the part that does not decode.
        }
        return view;
    }

    /// Lets the formats be guessed from the records that are about to be tested.
    void sample(List<StoredRecord> records) {
        sample(decoders, records);
    }

    static void sample(RecordView.Decoders decoders, List<StoredRecord> records) {
        for (int i = 0; i < records.size() && decoders.needsSample(); i++) {
            var record = records.get(i).record();
            decoders.addToSample(record.key(), record.value(), record.headers());
        }
    }

    Verdict test(StoredRecord record) {
        if (isCommittedOnly && record.transaction() == TransactionOutcome.ABORTED) {
            return Verdict.NO_MATCH;
        }
        var verdict =
                selector.selectsAll() ? Verdict.MATCH : selector.test(record.view(topic, decoders));
        return isCommittedOnly
                        && record.transaction() == TransactionOutcome.PENDING
                        && verdict instanceof Verdict.Match
                ? new Verdict.Undecided(new CodecException("Its transaction is still open."))
                : verdict;
    }
}
