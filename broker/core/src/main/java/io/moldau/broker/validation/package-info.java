/// The validation of produced records against the schema registry: the progress of one batch, the
/// wait for schemas that this node has not applied yet, and the clients that send invalid records.
///
/// A node creates these objects for the first batch of a topic with validation. Which records are
/// valid is decided in `broker.records.validation`.
package io.moldau.broker.validation;
