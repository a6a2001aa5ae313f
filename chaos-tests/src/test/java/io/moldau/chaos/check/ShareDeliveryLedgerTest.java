package io.moldau.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.check.ShareDeliveryLedger.Position;
import java.util.Set;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.junit.jupiter.api.Test;

class ShareDeliveryLedgerTest {
    private static final Position RECORD = new Position("jobs", 0, 7);
    private final ShareDeliveryLedger ledger = new ShareDeliveryLedger(2);

    @Test
    void allowsALateDeliveryWithALowerCount() {
        ledger.onDelivered(RECORD, 2, AcknowledgeType.ACCEPT);
        ledger.onConfirmed(RECORD);
        ledger.onDelivered(RECORD, 1, null);

        assertThat(ledger.check(Set.of(RECORD))).isEmpty();
    }

    @Test
    void findsALostRecord() {
        ledger.onDelivered(RECORD, 1, AcknowledgeType.ACCEPT);
        ledger.onAcceptFailed(RECORD);

        assertThat(ledger.check(Set.of(RECORD)))
                .singleElement()
                .asString()
                .contains("neither accepted");
    }

    @Test
    void findsADeliveryAfterAConfirmedAccept() {
        ledger.onDelivered(RECORD, 1, AcknowledgeType.ACCEPT);
        ledger.onConfirmed(RECORD);
        ledger.onDelivered(RECORD, 2, AcknowledgeType.ACCEPT);

        assertThat(ledger.check(Set.of(RECORD)))
                .singleElement()
                .asString()
                .contains("after a confirmed");
    }

    @Test
    void allowsOnlyTheDeliveryThatWasBufferedBeforeTheConfirmation() {
        var ledger = new ShareDeliveryLedger(3);
        ledger.onDelivered(RECORD, 1, AcknowledgeType.ACCEPT);
        ledger.onConfirmed(RECORD);
        ledger.onDelivered(RECORD, 2, AcknowledgeType.RELEASE);
        ledger.onBufferedBeforeConfirmation(RECORD, 2);

        assertThat(ledger.check(Set.of(RECORD))).isEmpty();

        ledger.onDelivered(RECORD, 3, AcknowledgeType.ACCEPT);

        assertThat(ledger.check(Set.of(RECORD)))
                .singleElement()
                .asString()
                .contains("3 deliveries up to count 3, confirmed at count 2");
    }

    @Test
    void findsDeliveriesThatTheBrokerDidNotCount() {
        for (int i = 0; i < 3; i++) {
            ledger.onDelivered(RECORD, 1, AcknowledgeType.RELEASE);
        }
        ledger.onDeadLetter(RECORD);

        assertThat(ledger.check(Set.of(RECORD)))
                .singleElement()
                .asString()
                .contains("more than 2 times");
    }
}
