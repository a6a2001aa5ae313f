package io.moldau.chaos.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.history.Edn.Keyword;
import io.moldau.chaos.history.MicroOp.Batch;
import io.moldau.chaos.history.MicroOp.Poll;
import io.moldau.chaos.history.MicroOp.Polled;
import io.moldau.chaos.history.MicroOp.PolledRecord;
import io.moldau.chaos.history.MicroOp.Send;
import io.moldau.chaos.history.MicroOp.Sent;
import io.moldau.chaos.history.Operation.Stage;
import io.moldau.chaos.history.OperationAnnotations.Commit;
import io.moldau.chaos.history.OperationAnnotations.Rebalance;
import java.util.List;
import java.util.Map;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

class HistoryPropertyTest {
    private static final Arbitrary<Long> KEYS = Arbitraries.longs().between(-3, 1_000);
    private static final Arbitrary<Long> NUMBERS = Arbitraries.longs().greaterOrEqual(0);

    /// Formatting and parsing an operation returns an equal operation, for any content.
    @Property(tries = 200)
    void operationRoundTrips(@ForAll("operations") Operation op) {
        // when
        var read = HistoryReader.parse(op.toString());

        // then
        assertThat(read).isEqualTo(op);
    }

    @Provide
    Arbitrary<Operation> operations() {
        return Combinators.combine(
                        NUMBERS,
                        NUMBERS,
                        Arbitraries.integers().greaterOrEqual(Operation.NEMESIS),
                        Arbitraries.of(Stage.class),
                        Arbitraries.of("send", "poll", "txn", "assign", "crash", "kill-9"),
                        values(),
                        annotations())
                .as(Operation::new);
    }

    private static Arbitrary<OperationValue> values() {
        var microOps = microOps().list().ofMaxSize(4).map(OperationValue.MicroOps::new);
        var keys = KEYS.list().ofMinSize(1).ofMaxSize(4).map(OperationValue.Keys::new);
        var others =
                Arbitraries.of(
                                (Object) "node 2",
                                new Keyword("all"),
                                7L,
                                1.5,
                                true,
                                Map.of(new Keyword("target"), List.of("a", 1L)),
                                List.of("meta-1", 2L))
                        .map(OperationValue.Other::new);
        return Arbitraries.oneOf(
                List.of(
                        microOps.map(OperationValue.class::cast),
                        keys.map(OperationValue.class::cast),
                        others.map(OperationValue.class::cast),
                        Arbitraries.just(new OperationValue.None())));
    }

    private static Arbitrary<MicroOp> microOps() {
        var records = Combinators.combine(NUMBERS, Arbitraries.longs()).as(PolledRecord::new);
        var batches = Combinators.combine(KEYS, records.list().ofMaxSize(3)).as(Batch::new);
        Arbitrary<MicroOp> send = Combinators.combine(KEYS, Arbitraries.longs()).as(Send::new);
        Arbitrary<MicroOp> sent =
                Combinators.combine(KEYS, Arbitraries.longs(), NUMBERS).as(Sent::new);
        Arbitrary<MicroOp> polled = batches.list().ofMaxSize(3).map(Polled::new);
        return Arbitraries.oneOf(List.of(send, sent, Arbitraries.just(new Poll()), polled));
    }

    private static Arbitrary<OperationAnnotations> annotations() {
        var texts = Arbitraries.strings().withChars("ab \"\\\n\t{};,:é").ofMaxLength(6);
        var rebalances =
                Combinators.combine(Arbitraries.of(true, false), NUMBERS, KEYS.list().ofMaxSize(3))
                        .as(Rebalance::new);
        var commits = Combinators.combine(KEYS, NUMBERS).as(Commit::new);
        return Combinators.combine(
                        texts, rebalances.list().ofMaxSize(2), commits.list().ofMaxSize(2), texts)
                .as(OperationAnnotations::new);
    }
}
