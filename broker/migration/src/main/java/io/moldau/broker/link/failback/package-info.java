/// The failback of a fenced cluster: finds what only this cluster has, has it saved and removed,
/// and makes the cluster a standby. See docs/internals/standby.md.
package io.moldau.broker.link.failback;
