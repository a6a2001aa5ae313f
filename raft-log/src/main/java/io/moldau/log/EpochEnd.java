package io.moldau.log;

/// The end of a leader epoch: the start offset of the next epoch, or the log end offset.
///
/// @param epoch the largest known epoch that is not greater than the requested one; -1 if there is
///   none
/// @param endOffset the exclusive end offset; -1 if there is no such epoch
public record EpochEnd(int epoch, long endOffset) {
    /// The log has no epoch that matches the request.
    public static final EpochEnd UNKNOWN = new EpochEnd(-1, -1);
}
