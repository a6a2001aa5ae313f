package io.moldau.broker.traffic;

/// A snapshot of a duration histogram, either since the node started or between two snapshots.
///
/// @param counts the count of each bucket, see [#upperBoundSeconds]; must not be modified
/// @param sumSeconds the sum of all durations
@SuppressWarnings("ArrayRecordComponent") // Snapshots are never compared.
public record DurationStats(long[] counts, double sumSeconds) {
    /// Returns the upper bound of a bucket; positive infinity for the last bucket.
    public static double upperBoundSeconds(int bucket) {
        return DurationHistogram.upperBoundSeconds(bucket);
    }

    public long count() {
        long total = 0;
        for (long count : counts) {
            total += count;
        }
        return total;
    }

    /// Returns the durations that were recorded after the `earlier` snapshot.
    public DurationStats since(DurationStats earlier) {
        var differences = new long[counts.length];
        for (int i = 0; i < counts.length; i++) {
            differences[i] = counts[i] - earlier.counts[i];
        }
        return new DurationStats(differences, sumSeconds - earlier.sumSeconds);
    }

    /// Estimates a quantile by linear interpolation within its bucket. Returns NaN if the histogram
    /// is empty.
    public double quantileSeconds(double quantile) {
        double rank = quantile * count();
        if (rank <= 0) {
            return Double.NaN;
        }
        double cumulative = 0;
        for (int i = 0; i < counts.length; i++) {
            if (cumulative + counts[i] >= rank) {
                double start = i == 0 ? 0 : upperBoundSeconds(i - 1);
                double end = upperBoundSeconds(i);
                return Double.isInfinite(end)
                        ? start
                        : start + (end - start) * (rank - cumulative) / counts[i];
            }
            cumulative += counts[i];
        }
        return upperBoundSeconds(counts.length - 2);
    }
}
