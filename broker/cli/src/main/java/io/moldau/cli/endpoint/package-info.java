/// Reads what the Kafka protocol does not expose from the admin API, through the nodes' Kafka
/// listeners or their admin endpoints.
@NullMarked
package io.moldau.cli.endpoint;

import org.jspecify.annotations.NullMarked;
