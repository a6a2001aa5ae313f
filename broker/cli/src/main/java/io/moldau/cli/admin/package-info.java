/// The commands that administer a running cluster: topics, groups, settings, nodes, transactions,
/// clients, users and ACLs, and the generation of monitoring configuration.
///
/// They use Kafka's admin client. Data that the Kafka protocol does not expose is read from the
/// nodes' admin endpoints.
@NullMarked
package io.moldau.cli.admin;

import org.jspecify.annotations.NullMarked;
