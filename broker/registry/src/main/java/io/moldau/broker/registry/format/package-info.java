/// What the formats share. Each subpackage parses the schemas of one format, writes their canonical
/// forms and checks their compatibility.
///
/// Schemas are untrusted input. Nothing here reads a file or the network, and every check has a
/// deadline.
package io.moldau.broker.registry.format;
