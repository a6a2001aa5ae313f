/// `moldau apply`: makes a cluster match files, checks for drift, and exports a cluster as such
/// files.
///
/// The planners read the cluster and add each difference to a `Plan`. `PlanExecutor` sends its
/// changes. Nothing is stored between runs, so an interrupted run is completed by the next one.
package io.moldau.cli.apply;
