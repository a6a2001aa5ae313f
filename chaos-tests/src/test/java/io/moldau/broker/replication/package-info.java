/// Bugs that are injected into the replication state machines, which the simulator must detect.
package io.moldau.broker.replication;
