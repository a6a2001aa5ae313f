package io.moldau.broker.traffic;

/// A snapshot of a duration histogram, either since the node started or between two snapshots.
///
/// @param counts the count of each bucket, see [#endSeconds]; must not be modified
/// @param sumSeconds the sum of all durations
@SuppressWarnings("ArrayRecordComponent") // Snapshots are never compared.
public record DurationFigures(long[] counts, double sumSeconds) {
    /// Returns the upper bound of a bucket; positive infinity for the last bucket.
    public static double endSeconds(int step) {
        return Durations.endSeconds(step);
    }

    public long count() {
        long all = 0;
        for (long count : counts) {
            all += count;
        }
        return all;
    }

    /// Returns the durations that were recorded after the `earlier` snapshot.
    public DurationFigures since(DurationFigures earlier) {
        var differences = new long[counts.length];
        for (int i = 0; i < counts.length; i++) {
            differences[i] = counts[i] - earlier.counts[i];
        }
        return new DurationFigures(differences, sumSeconds - earlier.sumSeconds);
    }

    /// Estimates a quantile by linear interpolation within its bucket. Returns NaN if the histogram
    /// is empty.
    public double quantileSeconds(double share) {
        double wanted = share * count();
        if (wanted <= 0) {
            return Double.NaN;
        }
        double passed = 0;
        for (int i = 0; i < counts.length; i++) {
            if (passed + counts[i] >= wanted) {
                double start = i == 0 ? 0 : endSeconds(i - 1);
                double end = endSeconds(i);
                return Double.isInfinite(end)
                        ? start
                        : start + (end - start) * (wanted - passed) / counts[i];
            }
            passed += counts[i];
        }
        return endSeconds(counts.length - 2);
    }
}
