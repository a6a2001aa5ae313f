package io.moldau.broker.group.consumer;

import java.util.Set;

/// The result of a [RegexQuery].
///
/// @param topics the matching topics that the member is authorized to describe
public record ResolvedRegex(RegexQuery query, Set<String> topics) {}
