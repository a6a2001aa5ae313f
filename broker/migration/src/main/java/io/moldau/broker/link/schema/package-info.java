/// The copy of the schema registry in a pair, and the comparison of the registries of any link. See
/// `schema_copy.proto` and docs/internals/standby.md.
package io.moldau.broker.link.schema;
