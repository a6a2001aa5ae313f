package io.moldau.metadata.link.command;

import static io.moldau.metadata.link.command.LinkEdits.invalid;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.TransactionImage;
import io.moldau.metadata.TransactionImage.LastOperation;
import io.moldau.metadata.TransactionImage.OperationType;
import io.moldau.metadata.decision.Decision;
import io.moldau.proto.link.CopyTransactionalIds;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.TransactionalId;
import io.moldau.proto.link.TransactionalId.Operation;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Moves the transactional IDs in a switchover.
///
/// They are valid only together with the logs in which their producers wrote last: an older epoch
/// would admit a fenced producer, and fence a new one. A cluster therefore forgets them when its
/// topics become copies, and a standby keeps those that it has copied only if it is handed the
/// role.
@NullMarked
public final class TransactionalIds {
    private TransactionalIds() {}

    static Decision copy(Link link, CopyTransactionalIds command, ClusterImage image) {
        if (!link.hasCutover() || link.getCutover().hasDecided()) {
            return invalid(image, "The switchover has ended.");
        }
        var edit = new ImageEdit(command.getReplacesAll() ? forget(image) : image);
        command.getIdsList().forEach(id -> edit.put(decode(id)));
        return Decision.done(edit.build());
    }

    static ClusterImage forget(ClusterImage image) {
        return new ImageEdit(image).removeTransactions().build();
    }

    public static TransactionalId encode(TransactionImage transaction) {
        var id =
                TransactionalId.newBuilder()
                        .setId(transaction.transactionalId())
                        .setProducerId(transaction.producer().producerId())
                        .setProducerEpoch(transaction.producer().epoch())
                        .setTimeoutMs(transaction.timeoutMs())
                        .setChangedAtMs(transaction.changedAtMs())
                        .setAborts(transaction.aborts());
        var last = transaction.lastOperation();
        if (last != null) {
            id.setLastProducerId(last.producer().producerId())
                    .setLastProducerEpoch(last.producer().epoch())
                    .setLastOperation(
                            switch (last.type()) {
                                case REPLACED -> Operation.REPLACED;
                                case COMMITTED -> Operation.COMMITTED;
                                case ABORTED -> Operation.ABORTED;
                            });
        }
        return id.build();
    }

    private static TransactionImage decode(TransactionalId id) {
        var last = new ProducerEpoch(id.getLastProducerId(), (short) id.getLastProducerEpoch());
        var type = decode(id.getLastOperation());
        return new TransactionImage(
                id.getId(),
                new ProducerEpoch(id.getProducerId(), (short) id.getProducerEpoch()),
                id.getTimeoutMs(),
                id.getChangedAtMs(),
                null,
                TransactionImage.NONE_EXPECTED,
                type == null ? null : new LastOperation(last, type),
                id.getAborts());
    }

    private static @Nullable OperationType decode(Operation operation) {
        return switch (operation) {
            case REPLACED -> OperationType.REPLACED;
            case COMMITTED -> OperationType.COMMITTED;
            case ABORTED -> OperationType.ABORTED;
            case NONE, UNRECOGNIZED -> null;
        };
    }
}
