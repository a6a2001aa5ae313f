package io.moldau.chaos.soak;

import io.moldau.chaos.soak.load.Activity;
import io.moldau.chaos.soak.load.OperationCounts;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/// How long the load has run, and what it has done in that time.
@NullMarked
record LoadTotals(long seconds, Map<Activity, OperationCounts> operations) {}
