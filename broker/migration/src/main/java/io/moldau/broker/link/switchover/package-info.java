/// The primary's part of a switchover, and the standby's requests for it. `SwitchoverRun` decides
/// when the standby sends them.
package io.moldau.broker.link.switchover;
