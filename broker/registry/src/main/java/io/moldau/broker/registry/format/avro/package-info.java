/// Parses Avro schemas, writes their canonical forms and checks their compatibility.
package io.moldau.broker.registry.format.avro;
