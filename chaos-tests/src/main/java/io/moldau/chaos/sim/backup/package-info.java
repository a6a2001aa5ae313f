/// The workload of backups and restores, the model of what each backup must contain, and the second
/// cluster into which backups are restored.
package io.moldau.chaos.sim.backup;
