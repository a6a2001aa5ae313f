/// Converts Java records to and from JSON and tab-separated values, and derives JSON schemas.
///
/// One [JsonType] drives the reader, the writer and the schema, so they cannot disagree. The
/// conversion uses Jackson's streaming API, because `ObjectMapper` would load several hundred
/// classes at the start of each command.
@NullMarked
package io.moldau.broker.admin.json;

import org.jspecify.annotations.NullMarked;
