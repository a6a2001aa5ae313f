/// Handlers for API versions, feature levels, cluster and quorum membership, log directories and
/// client telemetry (KIP-714).
@NullMarked
package io.moldau.broker.api.cluster;

import org.jspecify.annotations.NullMarked;
