package io.moldau.metadata;

/// A producer ID and epoch. With KIP-890 each transaction has its own epoch, so the pair also
/// identifies a transaction.
public record ProducerEpoch(long producerId, short epoch) {
    /// The highest epoch that a producer may use. The one above it is reserved for transaction
    /// markers.
    static final short MAX_EPOCH = Short.MAX_VALUE - 1;

    public boolean isExhausted() {
        return epoch >= MAX_EPOCH;
    }

    public ProducerEpoch next() {
        return new ProducerEpoch(producerId, (short) (epoch + 1));
    }
}
