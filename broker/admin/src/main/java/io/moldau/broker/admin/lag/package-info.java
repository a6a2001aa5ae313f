/// Finds out why a group lags, from facts that the nodes have reported. The classes do no I/O and
/// take the time as an argument.
package io.moldau.broker.admin.lag;
