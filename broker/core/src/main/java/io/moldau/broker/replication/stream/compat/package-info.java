/// Replication over gRPC, for clusters below feature level 6.
@NullMarked
package io.moldau.broker.replication.stream.compat;

import org.jspecify.annotations.NullMarked;
