/// Declares the broker and topic settings: name, type, default, valid values, update mode and
/// description.
///
/// Each `*Settings` class lists the settings of one subject, and [SettingTable] indexes them by
/// name. DescribeConfigs returns the descriptions, and `docs/reference/settings.md` is generated
/// from them. The package holds no configured values and depends on no other package of the
/// project.
@NullMarked
package io.moldau.broker.config.definition;

import org.jspecify.annotations.NullMarked;
