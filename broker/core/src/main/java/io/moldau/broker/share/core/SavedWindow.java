package io.moldau.broker.share.core;

import io.moldau.broker.share.core.RecordState.Acquired;
import io.moldau.broker.share.core.RecordState.Archiving;
import io.moldau.broker.share.core.RecordState.Available;
import io.moldau.broker.share.core.RecordState.Finished;
import io.moldau.metadata.share.SharePartitionImage.Range;
import io.moldau.metadata.share.SharePartitionImage.State;
import java.util.ArrayList;
import java.util.List;

/// Converts a [RecordWindow] to and from its durable form, which has no locks and no back-offs.
final class SavedWindow {
    private SavedWindow() {}

    static RecordWindow restore(long startOffset, List<Range> saved) {
        var window = new RecordWindow(startOffset);
        long first = startOffset;
        for (var range : saved) {
            var state = stateOf(range);
            window.update(first, first + range.length() - 1, _ -> state);
            first += range.length();
        }
        return window;
    }

    private static RecordState stateOf(Range range) {
        return switch (range.state()) {
            case AVAILABLE -> Available.immediately(range.deliveryCount());
            case FINISHED -> RecordState.FINISHED;
            case REJECTED -> new Archiving(range.deliveryCount(), true);
            case EXHAUSTED -> new Archiving(range.deliveryCount(), false);
        };
    }

    static List<Range> rangesOf(RecordWindow window) {
        var saved = new ArrayList<Range>(window.ranges().size());
        for (var range : window.ranges()) {
            var next = rangeOf(range.length(), range.state());
            var previous = saved.isEmpty() ? null : saved.getLast();
            if (previous != null
                    && previous.state() == next.state()
                    && previous.deliveryCount() == next.deliveryCount()) {
                long length = previous.length() + next.length();
                saved.set(saved.size() - 1, new Range(length, next.state(), next.deliveryCount()));
            } else {
                saved.add(next);
            }
        }
        return List.copyOf(saved);
    }

    private static Range rangeOf(long length, RecordState state) {
        return switch (state) {
            case Available available ->
                    new Range(length, State.AVAILABLE, available.deliveryCount());
            case Acquired acquired -> new Range(length, State.AVAILABLE, acquired.deliveryCount());
            case Archiving(int count, boolean isRejected) ->
                    new Range(length, isRejected ? State.REJECTED : State.EXHAUSTED, count);
            case Finished _ -> new Range(length, State.FINISHED, 0);
        };
    }
}
