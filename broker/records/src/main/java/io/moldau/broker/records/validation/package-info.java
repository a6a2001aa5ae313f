/// Decides whether a record passes the validation of its topic, for the leader and for commands.
package io.moldau.broker.records.validation;
