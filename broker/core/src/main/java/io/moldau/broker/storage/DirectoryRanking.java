package io.moldau.broker.storage;

import io.moldau.broker.disk.DataDir;
import io.moldau.metadata.PartitionId;
import java.util.Comparator;

/// Orders the data directories by their suitability for a new replica.
@FunctionalInterface
public interface DirectoryRanking {
    DirectoryRanking NONE = _ -> (_, _) -> 0;

    /// Returns an order in which the best directory comes first. It must not block on a disk.
    Comparator<DataDir> orderFor(PartitionId partition);
}
