/// Loads, validates and describes the configuration of a node and its topics, using Kafka's setting
/// names.
///
/// [SettingSources] holds the settings file, the environment and the overrides. [BrokerConfig] is
/// an immutable snapshot of the effective values, and [ConfigService] keeps it current as the
/// metadata changes. [ConfigChangeValidator] validates dynamic changes. The settings themselves are
/// declared in `config.definition`.
///
/// Each setting is honored, ignored with one warning, or refused; see [SettingClassifier]. A
/// refused setting or an invalid value stops the startup with an [InvalidSettingException].
@NullMarked
package io.moldau.broker.config;

import org.jspecify.annotations.NullMarked;
