/// Handlers that describe and alter configs, log levels and client quotas.
///
/// Configs and quotas are stored in the cluster metadata. Log levels apply only to this process.
@NullMarked
package io.moldau.broker.api.config;

import org.jspecify.annotations.NullMarked;
