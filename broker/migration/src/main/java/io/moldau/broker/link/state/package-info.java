/// Copies and compares the topics, settings, ACLs, quotas and users of a pair. One request reads
/// them from one metadata image of the other cluster, whatever the link's user may describe.
package io.moldau.broker.link.state;
