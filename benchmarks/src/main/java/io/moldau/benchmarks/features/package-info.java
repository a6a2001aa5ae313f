/// The survey of all features that `benchmarks/features` runs.
///
/// A `Suite` is a list of `Case`s that share a `Fixture`. `SuiteRunner` times each case once at
/// each of three sizes, beside its `Peer`. `ResultStore` keeps the timings, and `Gap` ranks them.
package io.moldau.benchmarks.features;
