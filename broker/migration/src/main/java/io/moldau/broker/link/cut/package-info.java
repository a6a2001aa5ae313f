/// The cuts of a pair: the primary serves snapshots of its metadata, and the standby stores each
/// one when it has the records that belong to it. They are the only source of the standby's
/// offsets.
package io.moldau.broker.link.cut;
